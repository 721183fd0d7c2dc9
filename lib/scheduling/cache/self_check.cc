#include "scheduling/cache/self_check.h"

#include <algorithm>
#include <vector>

#include "base/log.h"
#include "kubeapi/quantity.h"
#include "scheduling/cache/device_columns.h"

namespace stowage::scheduling {

namespace {

std::vector<std::int64_t> sumsOf(const NodeInfo& info, std::size_t resources) {
  std::vector<std::int64_t> sums(resources);
  sums[placement::kPods] = static_cast<std::int64_t>(info.pods.size());
  for (const CachedPod* pod : info.pods) {
    for (const placement::Amount& amount : pod->requests->amounts().amounts) {
      sums[amount.resource] = kubeapi::saturatingAdd(sums[amount.resource], amount.value);
    }
  }
  return sums;
}

}  // namespace

bool nodeAgrees(const ClusterCache& cache, const NodeInfo& info) {
  UsedPorts ports;
  PriorityCounts priorities;
  for (const CachedPod* pod : info.pods) {
    if (pod->node != &info || cache.find(pod->pod->meta.uid) != pod) return false;
    ports.add(pod->ports);
    priorities.add(pod->priority);
  }
  if (ports.size() != info.ports.size() || !(priorities == info.priorities)) return false;
  if (info.index == placement::kNoNode) return true;
  const placement::ClusterState& state = cache.state();
  const std::vector<std::int64_t> sums = sumsOf(info, state.resources());
  for (placement::ResourceId d = 0; d < sums.size(); ++d) {
    if (sums[d] != state.requested(d, info.index) && !isDeviceColumn(state.resourceName(d).view()))
      return false;
  }
  return true;
}

SelfCheck::SelfCheck(base::MetricSink& sink)
    : checked_(sink.counter("stowage_cache_checks_total",
                            "Nodes whose cached totals were compared with their pods.", {})),
      drifted_(sink.counter("stowage_cache_drifts_total",
                            "Nodes whose cached totals differed from their pods.", {})) {}

void SelfCheck::step(const ClusterCache& cache) {
  const placement::ClusterState& state = cache.state();
  std::size_t nodes = 0;
  std::size_t pods = 0;
  if (next_ >= state.slots()) next_ = 0;
  for (; next_ < state.slots() && nodes < kNodes && pods < kPods; ++next_) {
    if (!state.present(next_)) continue;
    const NodeInfo& info = cache.nodeAt(next_);
    ++nodes;
    pods += info.pods.size();
    if (nodeAgrees(cache, info)) continue;
    drifted_.increment();
    base::log().error("the cache differs from the pods of a node", {{"node", info.name.view()}});
  }
  checked_.add(static_cast<double>(nodes));
}

}  // namespace stowage::scheduling
