#include "scheduling/outcomes/node_outlook.h"

#include <algorithm>
#include <memory>

namespace stowage::scheduling {

struct JobEstimate {
  JobKinds kinds;
  std::uint64_t generation = 0;
  base::WallTime time = {};
  placement::Survival rest = {};
};

namespace {

// The estimates of a job and of its node each last this long.
constexpr std::chrono::seconds kEstimateLasts(30);

bool isOutdated(base::WallTime estimated, base::WallTime now) {
  return now < estimated || now - estimated >= kEstimateLasts;
}

}  // namespace

const placement::Survival& NodeOutlook::restOf(const CachedPod& pod, base::WallTime now) const {
  if (pod.job == nullptr) pod.job = std::make_shared<JobEstimate>(JobEstimate{kindsOf(*pod.pod)});
  JobEstimate& job = *pod.job;
  if (job.generation != generation_ || isOutdated(job.time, now)) {
    job.generation = generation_;
    job.time = now;
    job.rest = placement::afterAge(durations_.of(job.kinds), secondsOnNode(*pod.pod, now));
  }
  return job.rest;
}

std::optional<placement::Survival> NodeOutlook::estimate(const NodeInfo& node,
                                                         base::WallTime now) const {
  placement::Survival in_use{};
  const auto is_service = [](const CachedPod* pod) {
    return pod->role == PodRole::kWorkload && !pod->pod->spec.runs_to_completion;
  };
  if (std::ranges::any_of(node.pods, is_service)) {
    in_use.fill(1);
    return in_use;
  }
  bool has_job = false;
  for (const CachedPod* pod : node.pods) {
    if (pod->role != PodRole::kWorkload) continue;
    has_job = true;
    placement::addJob(in_use, restOf(*pod, now));
  }
  return has_job ? std::optional(in_use) : std::nullopt;
}

const std::optional<placement::Survival>& NodeOutlook::of(placement::NodeIndex node,
                                                          base::WallTime now) {
  if (node >= estimates_.size()) estimates_.resize(cache_.state().slots());
  Estimate& known = estimates_[node];
  const std::uint64_t version = cache_.state().nodeVersion(node);
  if (known.node_version != version || isOutdated(known.time, now))
    known = {version, now, estimate(cache_.nodeAt(node), now)};
  return known.in_use;
}

void NodeOutlook::forget() {
  estimates_.clear();
  ++generation_;
}

}  // namespace stowage::scheduling
