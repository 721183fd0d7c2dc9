// SpreadConstraint: a topology spread constraint with upstream's defaults filled in, and which
// nodes count for it. Source: kube-scheduler plugins/podtopologyspread/common.go, v1.36.3.
#pragma once

#include <cstdint>
#include <list>
#include <memory>
#include <vector>

#include "kubeapi/pod.h"
#include "scheduling/cache/peers/node_topology.h"
#include "scheduling/cache/peers/pod_terms.h"
#include "scheduling/cache/peers/workload_selectors.h"
#include "scheduling/plugins/pod_topology_spread/pod_topology_spread_args.h"
#include "scheduling/shapes/shape.h"

namespace stowage::scheduling {

struct SpreadConstraint {
  Symbol topology_key;
  std::int32_t max_skew = 1;
  std::int32_t min_domains = 1;
  bool honor_affinity = true;  // nodes that the pod's node affinity rules out do not count
  bool honor_taints = false;   // nodes with taints that the pod does not tolerate do not count
  PodPredicate counted;        // the placed pods that count
  bool self = false;           // the pod itself matches
};

// SpreadRules finds a pod's constraints. A pod without its own gets the profile's defaults, which
// count the pods that its Services and its controller select. `workloads` must outlive this object.
class SpreadRules {
 public:
  SpreadRules(const PodTopologySpreadArgs& args, WorkloadSelectors& workloads,
              const kubeapi::SchedulerFeatures& features);
  // Returns the pod's DoNotSchedule constraints, or else its ScheduleAnyway constraints.
  [[nodiscard]] std::vector<SpreadConstraint> of(const kubeapi::Pod& pod,
                                                 bool do_not_schedule) const;
  // Returns whether only nodes with the keys of all constraints are scored. kube-scheduler's system
  // defaults are the exception, so that pods still spread over nodes without a zone label.
  [[nodiscard]] bool scoresNeedAllKeys(const kubeapi::Pod& pod) const {
    return !system_ || !pod.spec.spread.empty();
  }

 private:
  const bool system_;
  const kubeapi::SchedulerFeatures features_;
  std::vector<kubeapi::TopologySpreadConstraint> defaults_;  // their selectors do not matter
  WorkloadSelectors& workloads_;
};

// NodePolicies computes which nodes match a pod's node affinity or tolerations. It caches recent
// results until the labels or taints of a node change. Single-threaded.
class NodePolicies {
 public:
  // Returns a flag for each node index, which is 1 if the node counts. An empty result means that
  // all nodes count. The result stays valid across one more call.
  const std::vector<std::uint8_t>& honoringAffinity(const Shape& shape,
                                                    const NodeTopology& topology);
  const std::vector<std::uint8_t>& honoringTaints(const Shape& shape, const NodeTopology& topology);

 private:
  static constexpr std::size_t kKept = 64;
  struct Entry {
    bool taints = false;  // True for a result about taints, false for one about node affinity.
    kubeapi::Labels node_selector;
    std::optional<kubeapi::NodeSelector> node_required;
    std::vector<kubeapi::Toleration> tolerations;
    std::vector<std::uint8_t> counts;
  };
  Entry* find(bool taints, const Shape& shape, const NodeTopology& topology);

  std::uint64_t version_ = 0;
  std::list<Entry> entries_;  // The most recently used entry comes first.
};

}  // namespace stowage::scheduling
