#include "scheduling/cycle/gang_status.h"

#include <algorithm>

#include "base/log.h"
#include "base/utf8.h"

namespace stowage::scheduling {
namespace {

constexpr base::Duration kStatusRetry = std::chrono::seconds(10);
constexpr std::size_t kLongestGangMessage = 32768;  // the API server's limit

// Volcano's controllers create no pods while the phase is Pending. Waiting pods hold nothing here,
// and autoscalers and preemption need them, so every gang is Inqueue at once.
std::optional<SetGangPhase> nextPhase(const Gang& gang) {
  const std::string_view phase = gang.object->phase.view();
  if (gang.started() && phase != "Running") return SetGangPhase{"Running"};
  if (phase.empty() || phase == "Pending") return SetGangPhase{"Inqueue"};
  return std::nullopt;
}

}  // namespace

GangStatus::GangStatus(Context& context, base::MetricSink& metrics) : context_(context) {
  std::size_t i = 0;
  for (const char* state : {"waiting", "partial", "scheduled"}) {
    gauges_.at(i++) =
        &metrics.gauge("stowage_scheduler_pod_groups",
                       "Pod groups by state: waiting (no member has a node), partial (fewer than "
                       "the minimum have one, and others wait) or scheduled.",
                       {{"state", state}});
  }
}

bool GangStatus::hasProfile(std::string_view name) const {
  return std::ranges::any_of(context_.profiles, [&](const auto& profile) {
    return !profile->retired() && profile->schedulerName() == name;
  });
}

bool GangStatus::isOurs(const Gang& gang) const {
  return !gang.members.empty() &&
         hasProfile(gang.members.begin()->second->spec.scheduler_name.view());
}

void GangStatus::writeAt(const GangKey& key, base::SteadyTime due) {
  due_[key] = due;
  next_due_ = std::min(next_due_, due);
}

void GangStatus::changed(const GangKey& key) {
  if (key.api != GangApi::kKubernetes && key.api != GangApi::kVolcano) return;
  const Gang* gang = context_.cache.gangs().find(key);
  if (gang == nullptr || gang->object == nullptr) {
    known_.erase(key);
    due_.erase(key);
  } else if (context_.ports.writer != nullptr) {
    writeAt(key, context_.clock.now());
  }
}

void GangStatus::failed(const Gang& gang, std::string_view reason, const std::string& message) {
  if (gang.key.api != GangApi::kKubernetes || gang.object == nullptr) return;
  Known& known = known_[gang.key];
  known.failed_uid = gang.object->meta.uid;
  known.reason = reason;
  known.message = base::utf8Prefix(message, kLongestGangMessage);
  changed(gang.key);
}

// nullopt: the condition is as it should be. Once it is True, it stays.
std::optional<SetGangCondition> GangStatus::conditionOf(const Gang& gang,
                                                        const Known& known) const {
  static const Symbol type("PodGroupInitiallyScheduled");
  const kubeapi::ObjectMeta& meta = gang.object->meta;
  const kubeapi::Condition* old = kubeapi::findCondition(gang.object->conditions, type);
  if (old != nullptr && old->status.view() == "True") return std::nullopt;
  const base::WallTime now = context_.clock.wallNow();
  if (gang.started() && isOurs(gang))
    return SetGangCondition{{type, "True", "Scheduled", "", now, meta.generation}};
  if (known.failed_uid != meta.uid || known.reason.empty()) return std::nullopt;
  if (old != nullptr && old->reason == known.reason &&
      old->observed_generation == meta.generation &&
      // Two schedulers word the refusal of a mixed gang differently, and must not take turns.
      (old->message == known.message || (old->message.find("schedulerName") != std::string::npos &&
                                         known.message.find("schedulerName") != std::string::npos)))
    return std::nullopt;
  const auto since = old == nullptr ? now : old->last_transition_time.value_or(now);
  return SetGangCondition{{type, "False", known.reason, known.message, since, meta.generation}};
}

// False: the writer is full.
bool GangStatus::write(const Gang& gang) {
  const kubeapi::ObjectMeta& meta = gang.object->meta;
  Known& known = known_[gang.key];
  if (known.sent_for == meta.resource_version) return true;
  ObjectWrite write;
  if (gang.key.api == GangApi::kKubernetes) {
    auto condition = conditionOf(gang, known);
    if (!condition) return true;
    write.change = *std::move(condition);
  } else {
    // A PodGroup names no scheduler. Without this profile, the real Volcano may own it.
    auto phase = nextPhase(gang);
    if (!phase || !hasProfile("volcano")) return true;
    write.change = *std::move(phase);
  }
  write.plugin = kPlugin;
  write.pod.uid = meta.uid;
  write.ns = meta.ns;
  write.name = meta.name;
  write.resource_version = meta.resource_version;
  if (!context_.ports.writer->write(write)) return false;
  known.sent_for = meta.resource_version;
  return true;
}

void GangStatus::flush() {
  const base::SteadyTime now = context_.clock.now();
  if (now < next_due_) return;
  next_due_ = base::SteadyTime::max();
  for (const auto& [key, due] : std::exchange(due_, {})) {
    if (due > now) {
      writeAt(key, due);
    } else if (!write(*context_.cache.gangs().find(key))) {
      writeAt(key, now + kStatusRetry);
    }
  }
}

void GangStatus::written(const ObjectWriteAnswer& answer) {
  const ObjectWrite& write = answer.write;
  const bool volcano = std::holds_alternative<SetGangPhase>(write.change);
  const GangKey key{volcano ? GangApi::kVolcano : GangApi::kKubernetes, write.ns, write.name};
  const auto found = known_.find(key);
  if (answer.error.empty() || found == known_.end() ||
      found->second.sent_for != write.resource_version)
    return;
  base::log().warn(
      "could not write the status of a pod group",
      {{"podGroup", write.ns.str() + "/" + write.name.str()}, {"error", answer.error}});
  found->second.sent_for.reset();
  if (!due_.contains(key)) writeAt(key, context_.clock.now() + kStatusRetry);
}

void GangStatus::reportGauges(bool leading) {
  std::array<double, 3> counts{};
  for (const auto& [key, gang] : context_.cache.gangs().all()) {
    if (!leading || !isOurs(gang)) continue;
    const bool partial = gang.partial() && gang.members.size() > gang.bound;
    ++counts.at(gang.bound == 0 ? 0 : partial ? 1 : 2);
  }
  for (std::size_t i = 0; i < counts.size(); ++i) gauges_.at(i)->set(counts.at(i));
}

}  // namespace stowage::scheduling
