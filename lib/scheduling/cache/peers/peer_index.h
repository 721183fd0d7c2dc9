// PeerIndex holds the indexes for inter-pod affinity and topology spread: node topology, counts of
// matching pods, and the affinity terms of placed pods. The ClusterCache owns it and passes every
// change on to it. Single-threaded.
#pragma once

#include <cstddef>
#include <unordered_map>

#include "scheduling/cache/node_info.h"
#include "scheduling/cache/peers/node_topology.h"
#include "scheduling/cache/peers/pod_counters.h"
#include "scheduling/cache/peers/pod_terms.h"
#include "scheduling/cache/peers/pods_by_labels.h"
#include "scheduling/cache/peers/replica_counts.h"
#include "scheduling/cache/peers/term_index.h"

namespace stowage::scheduling {

class PeerIndex {
 public:
  PeerIndex();
  PeerIndex(const PeerIndex&) = delete;
  PeerIndex& operator=(const PeerIndex&) = delete;

  // ---- fed by ClusterCache; pod.node is a present node ----
  void podPlaced(const CachedPod& pod);
  void podLeft(const CachedPod& pod);
  void setNode(placement::NodeIndex slot, const kubeapi::NodePtr& node) {
    topology_.setNode(slot, node);
  }
  void removeNode(placement::NodeIndex slot) { topology_.removeNode(slot); }
  // True when labels differ from before.
  bool setNamespace(const kubeapi::NamespacePtr& ns);
  bool removeNamespace(const Symbol& name);

  // ---- read by the inter-pod plugins ----
  NodeTopology& topology() { return topology_; }
  PodCounters& counters() { return counters_; }
  [[nodiscard]] const TermIndex& terms() const { return terms_; }
  [[nodiscard]] const ReplicaCounts& replicas() const { return replicas_; }
  [[nodiscard]] const NamespaceLabels& namespaces() const { return namespaces_; }

  // Recounts everything; false when something differs (debug and tests).
  [[nodiscard]] bool consistent() const;

 private:
  void forPods(const PodTerm& term, const PodCounters::Visit& visit) const;

  NamespaceLabels namespaces_;
  NodeTopology topology_;
  PodCounters counters_;
  TermIndex terms_;
  ReplicaCounts replicas_;
  std::unordered_map<Symbol, PodsByLabels> pods_;  // by namespace
};

}  // namespace stowage::scheduling
