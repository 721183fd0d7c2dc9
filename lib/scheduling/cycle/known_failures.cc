#include "scheduling/cycle/known_failures.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "scheduling/algorithm/nominated_pods.h"
#include "scheduling/cache/peers/replica_labels.h"
#include "scheduling/extenders/extender_interest.h"
#include "scheduling/plugins/pod_topology_spread/pod_topology_spread_args.h"

namespace stowage::scheduling {
namespace {

using base::SteadyTime;

// At most this many skipped pods are reported before scheduling continues.
constexpr int kReportsInARow = 64;
// The pause after the API server has fallen behind.
constexpr base::Duration kPause = std::chrono::milliseconds(20);
// Events are kept for an hour: a pod that waits longer needs another one.
constexpr base::Duration kEventPeriod = std::chrono::minutes(30);

}  // namespace

// Returns whether the pod can share results with equivalent pods. It cannot if something applies to
// it alone, such as a nomination, an extender, or another pod's rule that distinguishes replicas.
bool KnownFailures::isPlain(const QueuedPod& entry) const {
  const kubeapi::Pod& pod = *entry.pod;
  const auto& devices = context_.profiles[entry.profile]->shapes().at(entry.shape).spec.devices;
  if (devices && !devices->anonymous()) return false;
  // Gang members, and replacements of pods that just left a node, may use capacity reserved for
  // gangs.
  if (!context_.nominator.holds().empty() &&
      (context_.cache.gangs().of(pod.meta.uid) != nullptr ||
       context_.vacancies.has(pod, {}, context_.clock.now())))
    return false;
  const auto& extenders = context_.options.extenders;
  const bool replicas_differ =
      context_.cache.peers().terms().nameReplicas() || context_.nominator.nameReplicas();
  return pod.status.nominated_node.empty() && context_.nominator.nodeOf(pod.meta.uid).empty() &&
         !context_.reservations.keeps(pod.meta.ns, pod.meta.name) &&
         !(replicas_differ && hasReplicaLabel(pod.meta.labels)) &&
         std::none_of(extenders.begin(), extenders.end(),
                      [&](const ExtenderSpec& extender) { return isInterested(extender, pod); });
}

// Each counter only increases, so an unchanged sum means that nothing has changed.
std::uint64_t KnownFailures::version() const {
  return context_.cache.changes() + context_.nominator.version() + context_.rule_changes;
}

PodSignature::Known KnownFailures::knownOf(QueuedPod& entry) {
  const ShapeSpec& spec = context_.profiles[entry.profile]->shapes().at(entry.shape).spec;
  if (entry.signature == nullptr) {
    const auto& defaults =
        context_.profiles[entry.profile]->profile().args.get<PodTopologySpreadArgs>();
    const bool all_labels =
        !defaults.system_defaults && entry.pod->spec.spread.empty() &&
        std::any_of(defaults.default_constraints.begin(), defaults.default_constraints.end(),
                    [](const auto& constraint) { return constraint.do_not_schedule; });
    entry.signature = signatures_.of(entry.profile, spec, entry.pod, all_labels);
  }
  return entry.signature->known(version(), context_.clock.now(), spec.amounts);
}

// Tests use this to verify that a skipped pod really fits on no node.
bool KnownFailures::fitsNowhere(const QueuedPod& entry) const {
  return !fitsOnAnyNode(cluster_, *context_.profiles[entry.profile], {*entry.pod, entry.shape});
}

bool KnownFailures::rejectIfKnown(QueuedPod& entry) {
  if (!context_.options.reject_known_failures || entry.tried_late) return false;
  if (context_.cache.nodeCount() == 0 || !isPlain(entry)) return false;
  const PodSignature::Known known = knownOf(entry);
  if (known.attempt == nullptr) return false;
  if (context_.options.verify_caches) {
    STOWAGE_CHECK(fitsNowhere(entry), "a pod was to wait although it fits");
  }
  static const PluginSet fit = bitOf(pluginId("NodeResourcesFit"));
  waitForEvent(context_, entry, known.attempt->unschedulable_plugins | (known.same ? 0 : fit));
  entry.owed = known.same ? Owed::kReport : Owed::kAttempt;
  entry.unreported = known.attempt->message;
  if (!std::exchange(entry.is_owed, true)) owed_.push_back(entry.pod->meta.uid);
  return true;
}

void KnownFailures::failed(QueuedPod& entry, const std::string& message,
                           PluginSet unschedulable_plugins) {
  entry.event_at = context_.clock.now();
  if (!isPlain(entry)) return;
  knownOf(entry);
  const ShapeSpec& spec = context_.profiles[entry.profile]->shapes().at(entry.shape).spec;
  entry.signature->failed(
      version(), {spec.amounts, unschedulable_plugins, std::make_shared<const std::string>(message),
                  context_.clock.now()});
}

void KnownFailures::report(QueuedPod& entry) {
  const SteadyTime now = context_.clock.now();
  const bool remind = now - entry.event_at >= kEventPeriod;
  const std::string& scheduler = context_.profiles[entry.profile]->schedulerName();
  const auto message = std::exchange(entry.unreported, nullptr);
  if (reporter_.stillUnschedulable(*entry.pod, withYieldNote(entry, *message), scheduler, remind))
    entry.event_at = now;
}

QueuedPod* KnownFailures::nextOwed() {
  retry_at_ = context_.clock.now();
  for (int i = 0; i < kReportsInARow && !owed_.empty(); ++i) {
    if (!reporter_.keepsUp()) {
      retry_at_ += kPause;
      return nullptr;
    }
    QueuedPod* entry = context_.queue.find(owed_.front());
    owed_.pop_front();
    if (entry == nullptr) continue;
    entry->is_owed = false;
    Owed owed = std::exchange(entry->owed, Owed::kNothing);
    // A pod that an event has requeued will be tried anyway, and needs no report.
    if (entry->place != Place::kUnschedulable || entry->held) continue;
    if (owed == Owed::kAttempt && isPlain(*entry)) {
      const PodSignature::Known known = knownOf(*entry);
      if (known.same) {
        entry->unreported = known.attempt->message;
        owed = Owed::kReport;
      }
    }
    if (owed == Owed::kReport) report(*entry);
    if (owed != Owed::kAttempt) continue;
    context_.queue.tryLate(*entry);
    return entry;
  }
  return nullptr;
}

}  // namespace stowage::scheduling
