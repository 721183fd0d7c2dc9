#include "scheduling/binding/bind_delays.h"

#include <algorithm>
#include <limits>

#include "conventions/scheduler_names.h"
#include "scheduling/algorithm/gangs/gang_room.h"
#include "scheduling/plugins/default_preemption/default_preemption.h"
#include "scheduling/plugins/dynamic_resources/dynamic_resources_args.h"

namespace stowage::scheduling {

namespace {

// This limit bounds the memory of a delay, and the time that each event takes.
constexpr std::size_t kMaxAwaitedPods = 64;

// The size of future DaemonSet pods is unknown. Half of the node is taken to be enough.
bool mayCrowdOutDaemons(const ClusterCache& cache, const CachedPod& pod) {
  const auto is_scarce = [&](placement::ResourceId resource) {
    return cache.state().free(resource, pod.node->index) <
           cache.state().allocatable(resource, pod.node->index) / 2;
  };
  return !pod.ports.empty() || is_scarce(placement::kPods) ||
         std::ranges::any_of(pod.requests->amounts().amounts, is_scarce,
                             &placement::Amount::resource);
}

// Returns when the DaemonSet controller last had a reason to create a pod whose capacity `pod`
// could take.
base::SteadyTime daemonsWokenAt(const Context& context, const QueuedPod& entry,
                                const CachedPod& pod) {
  base::SteadyTime woken = OtherSchedulers::kNever;
  if (pod.role == PodRole::kDaemon) return woken;
  const OtherSchedulers::NodeTimes& times = context.others.timesOf(pod.node->name);
  // A pod that has already been unschedulable loses little by waiting, so it waits whatever its
  // size.
  if (entry.unschedulable_count > 0 || mayCrowdOutDaemons(context.cache, pod)) woken = times.opened;
  for (const auto& [owner, left] : times.missing_daemons) woken = std::max(woken, left);
  return woken;
}

// Returns true if the pod may preempt. If it yielded to a pod of lower priority, it would evict
// that pod right afterwards.
bool wouldPreempt(const Context& context, const QueuedPod& entry) {
  if (entry.unschedulable_count == 0 || entry.pod->spec.preempt_never ||
      context.ports.evictor == nullptr)
    return false;
  const Profile& profile = context.profiles[entry.profile]->profile();
  return preemptionOf(profile).enabled &&
         !profile.args.get<DefaultPreemptionArgs>().spare_other_schedulers;
}

// Two installations of Stowage would wait for each other and then bind at the same moment. So the
// one whose scheduler name sorts first waits for a shorter time.
base::Duration periodTowards(const kubeapi::Pod& ours, const kubeapi::Pod& theirs,
                             base::Duration period) {
  const std::string_view other = theirs.spec.scheduler_name.view();
  const bool goes_first =
      !conventions::isDefaultScheduler(other) && ours.spec.scheduler_name.view() < other;
  return goes_first ? period * 3 / 4 : period;
}

}  // namespace

bool BindDelays::mustWait(const QueuedPod& entry, base::SteadyTime decided_at, bool is_preemptor) {
  const Symbol& uid = entry.pod->meta.uid;
  const Profile& profile = context_.profiles[entry.profile]->profile();
  const base::Duration period = yieldPeriodOf(profile);
  const base::SteadyTime now = context_.clock.now();
  const CachedPod* pod = context_.cache.find(uid);
  forget(uid);
  if (now >= decided_at + period || pod == nullptr || pod->node->node == nullptr) return false;

  const std::int32_t min_priority = is_preemptor || wouldPreempt(context_, entry)
                                        ? entry.pod->spec.priority
                                        : std::numeric_limits<std::int32_t>::min();
  // A preemptor may have evicted a DaemonSet pod, and would lose to its successor every time.
  base::SteadyTime woken =
      is_preemptor ? OtherSchedulers::kNever : daemonsWokenAt(context_, entry, *pod);
  base::Duration wait = period;
  Delay delay;
  for (const Competitor& each :
       findCompetitors(context_, entry, *pod, now - period, min_priority)) {
    woken = std::max(woken, each.woken);
    wait = std::min(wait, periodTowards(*entry.pod, *each.pod, period));
    delay.scheduler = each.pod->spec.scheduler_name;
    if (delay.competitors.size() < kMaxAwaitedPods) delay.competitors.push_back(each.pod->meta.uid);
  }
  delay.due = std::min(woken, decided_at) + wait;
  if (delay.due <= now) return false;
  delay.rank = {-std::int64_t{entry.pod->spec.priority}, entry.sequence};
  delay.node = pod->node->name;
  next_due_ = std::min(nextTimer(), delay.due);
  delays_.emplace(uid, std::move(delay));
  return true;
}

void BindDelays::onPodSettled(const kubeapi::Pod& pod) {
  for (auto& [uid, delay] : delays_) {
    const bool was_awaited = std::erase(delay.competitors, pod.meta.uid) > 0;
    const bool is_here = delay.node == pod.spec.node_name;
    if (!was_awaited && !is_here) continue;
    if (is_here) delay.scheduler = pod.spec.scheduler_name;
    // A recheck is expensive with many waiting pods and competitors. The pause grows with both, so
    // that one recheck covers several events.
    const auto pause = std::chrono::microseconds(20 * delays_.size() * delay.competitors.size());
    delay.due = std::min<base::SteadyTime>(delay.due, context_.clock.now() + pause);
    delay.is_interrupted = true;
    next_due_ = std::min(next_due_, delay.due);
  }
}

std::vector<Symbol> BindDelays::due() {
  const base::SteadyTime now = context_.clock.now();
  std::vector<Symbol> pods;
  if (now < nextTimer()) return pods;
  next_due_ = base::SteadyTime::max();
  for (const auto& [uid, delay] : delays_) {
    if (delay.due > now) {
      next_due_ = std::min(next_due_, delay.due);
      continue;
    }
    pods.push_back(uid);
    if (delay.is_interrupted) continue;
    for (const Symbol& competitor : delay.competitors) context_.others.passedUp(competitor, now);
  }
  std::ranges::sort(pods, std::greater(), [&](const Symbol& uid) { return delays_.at(uid).rank; });
  return pods;
}

std::vector<Symbol> BindDelays::waiting() const {
  std::vector<Symbol> pods;
  pods.reserve(delays_.size());
  for (const auto& [uid, delay] : delays_) pods.push_back(uid);
  return pods;
}

std::vector<Symbol> BindDelays::inTheWayOf(const kubeapi::Pod& daemon) const {
  std::vector<Symbol> pods;
  for (const auto& [uid, delay] : delays_) {
    const CachedPod& pod = *context_.cache.find(uid);
    if (pod.role != PodRole::kDaemon && pod.node->node != nullptr && suits(*pod.node->node, daemon))
      pods.push_back(uid);
  }
  return pods;
}

}  // namespace stowage::scheduling
