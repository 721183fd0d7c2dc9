// Packing: a pod goes to the node on which it costs least. The cost is the sum of PackingTerms, in
// points; docs/decisions/0003-packing.md has an example.
//
// What is known of the whole cluster is a snapshot: each pod would change it a little, and with it
// all cached scores. renewIfStale() returns true after it has taken a new one; the owner then calls
// ShapeCache::forgetScores(). The same cluster and arrivals give the same scores.
// Single-threaded, pure.
#pragma once

#include <array>
#include <cstdint>
#include <vector>

#include "placement/cluster_state.h"
#include "placement/devices.h"
#include "placement/packing/cluster_facts.h"
#include "placement/packing/fragmentation.h"
#include "placement/packing/node_usage.h"
#include "placement/packing/opening.h"
#include "placement/packing/packing_weights.h"
#include "placement/packing/resource_scale.h"
#include "placement/packing/scarcity.h"
#include "placement/packing/typical_pods.h"

namespace stowage::placement {

// What the amounts do not say about the devices that a pod would get on a node.
struct DeviceChoice {
  std::int64_t blocked = 0;  // free partitions that become impossible, in thousandths of a device
  std::int64_t skipped = 0;  // kinds of devices that the pod would rather have
};

struct PackingTerms {
  double fragmentation = 0;   // what the pod adds to it (fragmentation.h)
  double stranding = 0;       // likewise (stranding.h)
  double fullness = 0;        // negative: of two nodes in use the fuller one is better
  double opening = 0;         // of an empty node (opening.h)
  double scarcity = 0;        // other pods will need the node (scarcity.h)
  double overcommitment = 0;  // a pod without requests, on a node that has enough of them
  double spare = 0;           // the pod takes capacity that is to stay free
  double pinning = 0;         // pods that may never be moved would share a node with others
  double partitions = 0;      // DeviceChoice::blocked
  double fallback = 0;        // DeviceChoice::skipped

  [[nodiscard]] double sum() const {
    return fragmentation + stranding + fullness + opening + scarcity + overcommitment + spare +
           pinning + partitions + fallback;
  }
};

class PackingScore {
 public:
  // `state`, `facts` and `devices` (null: no resource consists of devices) outlive the score.
  PackingScore(ClusterState& state, ClusterFacts& facts, const PackingWeights& weights,
               const Devices* devices = nullptr);

  // A pod asks to be placed for the first time (retries are no arrivals).
  void arrived(const Requests& requests, const NodeSelection& selection = {});

  // To be called before each decision. True: there is a new snapshot, and all earlier scores are
  // void. That happens when the number of pods is fourfold, a window of them has arrived (more in a
  // large cluster), or the nodes or their use have changed by a 64th of the cluster.
  bool renewIfStale();
  // Replaces those of the constructor, and takes a new snapshot.
  void setDevices(const Devices* devices);

  // Of a node on which the pod fits. A `pinned` pod may never be moved.
  [[nodiscard]] PackingTerms terms(NodeIndex node, const Requests& requests, bool pinned = false,
                                   DeviceChoice choice = {});
  // Their sum in whole quanta, negated: higher is better. Of equal nodes the first one is selected,
  // which keeps the others empty.
  [[nodiscard]] std::int64_t score(NodeIndex node, const Requests& requests, bool pinned = false,
                                   DeviceChoice choice = {});

  // Whether a pod may go to `other` instead of `best` without taking what other pods need. It
  // opens a node only if that is as good as a node in use, or if it `may_open` one.
  [[nodiscard]] bool isAlternative(const Requests& requests, NodeIndex best, NodeIndex other,
                                   bool may_open);
  [[nodiscard]] bool isFullerAndAlike(NodeIndex node, NodeIndex other);
  // Valid until the next call.
  [[nodiscard]] const NodeUsage::Node& usageOf(NodeIndex node) { return usage_.at(node); }
  [[nodiscard]] std::int64_t meanPodsThatFit(const NodeUsage::Node& node) const;

 private:
  // The pod of the last call.
  struct Pod {
    Requests requests;
    std::uint64_t number = 0;
    std::uint64_t snapshot = 0;
    ResourceScale::Amounts amounts{};
    NodeClass pod_class = kPlain;
    bool best_effort = false;  // it requests neither cpu nor memory
  };
  // Empty nodes of one kind differ in scarcity alone, and most clusters have few kinds.
  struct KindTerms {
    std::uint64_t pod = 0;
    std::uint64_t refusing = 0;
    PackingTerms terms;
  };
  struct KnownFragmentation {
    std::uint64_t version = 0;
    std::uint64_t snapshot = 0;
    double value = 0;
  };

  [[nodiscard]] bool isStale() const;
  void renew();
  void setPod(const Requests& requests);
  PackingTerms fitOf(NodeIndex index, const NodeUsage::Node& node, std::uint64_t refusing);
  double fragmentationOf(NodeIndex index, const NodeUsage::Node& node, std::uint64_t refusing);
  [[nodiscard]] double strandingOf(const NodeUsage::Node& node) const;
  [[nodiscard]] double demandAbove(double least, const NodeUsage::Node& node,
                                   const Scarcity::Node& scarce) const;
  [[nodiscard]] double demandOf(const NodeUsage::Node& node, const Scarcity::Node& scarce) const;
  [[nodiscard]] double lastOf(const NodeUsage::Node& node, const Scarcity::Node& scarce) const;
  [[nodiscard]] double pinningOf(const NodeUsage::Node& node, bool pinned) const;
  [[nodiscard]] double spareOf(const NodeUsage::Node& node) const;
  [[nodiscard]] double overcommitmentOf(NodeIndex node) const;

  ClusterState& state_;
  ClusterFacts& facts_;
  const PackingWeights weights_;
  TypicalPods typical_pods_;
  std::uint64_t arrivals_ = 0;

  ResourceScale scale_;
  NodeUsage usage_;
  Fragmentation fragmentation_;
  Scarcity scarcity_;
  Opening opening_;
  std::uint64_t snapshot_ = 0;     // its number; 0: none yet
  std::uint64_t renewal_due_ = 0;  // at so many arrivals
  std::array<NodeUsage::Sums, kNodeClasses> sums_then_{};

  Pod pod_;
  std::array<KindTerms, NodeUsage::kMostKinds> by_kind_{};
  std::vector<KnownFragmentation> fragmentation_of_;  // [slot]
};

}  // namespace stowage::placement
