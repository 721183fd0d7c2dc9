#include "scheduling/state/other_schedulers.h"

#include <algorithm>

#include "conventions/pod_marks.h"
#include "kubeapi/owners.h"
#include "scheduling/queue/replacements.h"

namespace stowage::scheduling {

namespace {

// If an active scheduler has not tried a pod for this long, we stop expecting that it soon will.
constexpr base::Duration kLongestBacklog = std::chrono::minutes(5);
// If a pod was not placed although it fitted, then for this long only new capacity on a node makes
// us expect its placement. Other cluster events do not.
constexpr base::Duration kPassedUpMemory = std::chrono::minutes(5);
constexpr base::Duration kLongestYieldPeriod = std::chrono::minutes(1);
constexpr std::size_t kMaxExpectedPods = 1024;

bool hasFailedAttempt(const kubeapi::Pod& pod) {
  static const base::Symbol scheduled("PodScheduled");
  const kubeapi::Condition* condition = kubeapi::findCondition(pod.status.conditions, scheduled);
  return condition != nullptr && condition->reason != "SchedulingGated";
}

}  // namespace

void OtherSchedulers::setPending(const kubeapi::PodPtr& pod, base::SteadyTime now) {
  PendingPod& known = pending_[pod->meta.uid];
  Activity& scheduler = schedulers_[pod->spec.scheduler_name];
  const bool is_new = known.pod == nullptr;
  if (is_new) ++scheduler.pending;
  if (is_new || known.pod->meta.generation != pod->meta.generation ||
      known.pod->spec.scheduling_gates != pod->spec.scheduling_gates) {
    known.since = now;
    known.requests = kubeapi::podRequests(*pod, kubeapi::RequestSource::kSpec).amounts;
  }
  const bool was_tried = hasFailedAttempt(*pod);
  if (was_tried && !known.was_tried) scheduler.last = now;
  known.was_tried = was_tried;
  known.pod = pod;
}

bool OtherSchedulers::removePending(const kubeapi::Pod& pod, base::SteadyTime now) {
  const auto known = pending_.extract(pod.meta.uid);
  if (known.empty()) return false;
  const auto scheduler = schedulers_.find(known.mapped().pod->spec.scheduler_name);
  if (!pod.spec.node_name.empty()) scheduler->second.last = now;
  if (--scheduler->second.pending == 0) schedulers_.erase(scheduler);
  return true;
}

void OtherSchedulers::passedUp(const base::Symbol& uid, base::SteadyTime now) {
  if (const auto known = pending_.find(uid); known != pending_.end())
    known->second.passed_up_at = now;
}

void OtherSchedulers::forgetOldExpected(base::SteadyTime now) {
  while (expected_.size() > kMaxExpectedPods ||
         (!expected_.empty() && expected_.front().since + kLongestYieldPeriod < now))
    expected_.pop_front();
}

void OtherSchedulers::expectReplacementOf(const kubeapi::Pod& ended, base::SteadyTime now) {
  if (kubeapi::controllerOf(ended.meta) == nullptr) return;
  kubeapi::PodPtr pod = likelyReplacementOf(ended, 0);
  kubeapi::ResourceAmounts requests =
      kubeapi::podRequests(*pod, kubeapi::RequestSource::kSpec).amounts;
  expected_.push_back({{std::move(pod), std::move(requests), now}, ended.spec.node_name});
  forgetOldExpected(now);
}

kubeapi::PodPtr OtherSchedulers::takeExpected(const kubeapi::Pod& created, base::SteadyTime now) {
  forgetOldExpected(now);
  const auto oldest = std::ranges::find_if(
      expected_, [&](const ExpectedPod& each) { return mayReplace(created, *each.pod); });
  if (oldest == expected_.end()) return nullptr;
  kubeapi::PodPtr pod = oldest->pod;
  expected_.erase(oldest);
  return pod;
}

void OtherSchedulers::onEvent(const ClusterEvent& event, base::SteadyTime now) {
  last_event_ = now;
  if (event.node != nullptr) nodes_[event.node->info.name].freed = now;
}

void OtherSchedulers::onDaemonLeft(const kubeapi::Pod& pod, const NodeInfo& node,
                                   base::SteadyTime now) {
  const kubeapi::OwnerReference* owner = kubeapi::controllerOf(pod.meta);
  if (owner == nullptr || node.node == nullptr) return;
  // With maxSurge, the successor is there before the old pod leaves.
  const auto is_successor = [&](const CachedPod* each) {
    return std::ranges::count(each->pod->meta.owners, *owner) > 0;
  };
  if (std::ranges::any_of(node.pods, is_successor)) return;
  auto& missing = nodes_[node.name].missing_daemons;
  std::erase_if(missing, [&](const auto& each) { return each.second + kLongestYieldPeriod < now; });
  missing[owner->uid] = now;
}

void OtherSchedulers::onDaemonPlaced(const kubeapi::Pod& pod) {
  const auto node = nodes_.find(pod.spec.node_name);
  if (node == nodes_.end()) return;
  for (const auto& owner : pod.meta.owners) node->second.missing_daemons.erase(owner.uid);
}

const OtherSchedulers::NodeTimes& OtherSchedulers::timesOf(const base::Symbol& node) const {
  static const NodeTimes unknown;
  const auto found = nodes_.find(node);
  return found == nodes_.end() ? unknown : found->second;
}

base::SteadyTime OtherSchedulers::wokenAt(const PendingPod& pod, const NodeTimes& node,
                                          bool by_any_event) const {
  if (!pod.pod->spec.scheduling_gates.empty()) return kNever;
  // A pod that was never tried waits for its scheduler, which may be busy or absent.
  const base::SteadyTime active = schedulers_.at(pod.pod->spec.scheduler_name).last;
  if (!pod.was_tried) return std::clamp(active, pod.since, pod.since + kLongestBacklog);
  const bool follows_events = by_any_event && pod.passed_up_at + kPassedUpMemory < last_event_;
  return std::max({pod.since, node.freed, follows_events ? last_event_ : kNever});
}

}  // namespace stowage::scheduling
