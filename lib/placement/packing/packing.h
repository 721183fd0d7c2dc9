// Packing: the node on which the pod wastes least. The raw value follows from floor(cost / q),
// where
//   cost = dF + w dI + V + g dG + opening(n) - b U(n) + s S(n),   d = after placing minus before:
//   F  room that the pods to come cannot use, on average;
//   I  imbalance: variance of the free fractions of the node's resources, times its size;
//   V  what the pod's share of a device spoils for the shares that usually come (device_value.h);
//   G  free GPUs, or other special resources, that are stranded for lack of cpu or memory;
//   opening  on an empty node only: a fixed price, less a share of the node's size, so that few and
//      large nodes are opened; size leaves out what S counts;
//   U  room in use on the node, with the pod: of two nodes that waste alike the fuller one wins;
//   S  free room in resources that the pod does not ask for and that some nodes lack, weighed by
//      how many lack it: pods without GPUs stay off nodes with free GPUs.
// Costs less than a quantum apart are equal on purpose: a node in front then wins, which keeps
// those behind it closed. In mode Consolidate large nodes are in front, apart from some spare ones;
// then the order of slots decides. Where it comes from, and how the weights were chosen:
// docs/decisions.
//
// A node that is full by what pods count for (counted_requests.h) comes after all others: pods
// without requests do not overcommit one node while others are empty. Filters go on to count
// requests alone.
//
// The target workload and the mean node are a snapshot: each arrival would change both a little,
// and with them all cached scores. renewIfStale() returns true after it has taken a new snapshot;
// the owner then calls ShapeCache::forgetScores(). Integer results, the same on every machine.
// Single-threaded, pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "placement/cluster_state.h"
#include "placement/devices.h"
#include "placement/packing/arrival_mix.h"
#include "placement/packing/target_workload.h"
#include "placement/score_columns.h"

namespace stowage::placement {

// Prices are in thousandths of the mean node, factors in thousandths. Values outside 0..1,000,000
// count as the nearest of these; a quantum or window below 1 as 1.
struct PackingWeights {
  std::int64_t quantum = 100;              // q
  std::int64_t imbalance_permille = 2000;  // factor of dI
  std::int64_t opening = 500;              // price of opening a node
  std::int64_t opening_size = 100;         // factor of its size, in favour of large nodes
  std::int64_t fullness = 800;             // factor of U
  std::int64_t scarcity = 1000;            // factor of S
  std::uint32_t window = 1024;             // arrivals that make up the target
  std::int64_t devices = 12000;            // factor of V
  std::int64_t stranding = 25000;          // factor of dG
  bool large_first = true;                 // of nodes within a quantum
  PackingMode mode = PackingMode::kConsolidate;
};

// The built-in weights of a mode.
PackingWeights packingWeights(PackingMode mode);

class PackingScore {
 public:
  static constexpr std::size_t kMaxTargets = TargetWorkload::kMaxTargets;
  // Raw values are steps of cost, times this; the rest only breaks ties (Normalise::kSteps).
  static constexpr std::int64_t kTies = std::int64_t{1} << kStepBits;

  // `state` and `devices` outlive the score. Null: no resource consists of devices.
  PackingScore(ClusterState& state, const PackingWeights& weights,
               const Devices* devices = nullptr);

  // A pod asks to be placed for the first time (retries are no arrivals). `nodes_key` and `nodes`
  // say which nodes it accepts by their labels (ArrivalMix::add).
  void arrived(const Requests& requests, std::uint64_t nodes_key = 0,
               const ArrivalMix::MakeNodes& nodes = {});

  // To be called between decisions. True: there is a new snapshot, and all earlier scores are void.
  // While the window fills, that happens each time it has doubled; later, when the mix has
  // drifted by a seventh beyond sampling noise, the number of nodes by a sixteenth, or after 8,192
  // arrivals. Constant time otherwise.
  bool renewIfStale();

  // Raw value of a node on which the pod fits; higher is better. Never fails: amounts that a node
  // does not have count as used up.
  std::int64_t score(NodeIndex node, const Requests& requests);

  // F(n) and I(n) of a node as it is, in thousandths of the mean node (for explain and tests).
  [[nodiscard]] double waste(NodeIndex node) const;
  [[nodiscard]] double imbalance(NodeIndex node) const;
  // Target shapes in use after cutting the tail.
  [[nodiscard]] std::size_t targets() const { return target_.targets(); }

 private:
  // Most clusters have few kinds of nodes, and a new snapshot asks about all of them for each pod.
  // Empty nodes of one kind have the same score.
  static constexpr std::size_t kMostKinds = 64;
  struct EmptyKind {
    TargetWorkload::Kind kind;
    std::int64_t cost = 0;  // as in NodeTerms
    std::int64_t size = 0;
    std::optional<Requests> scored;  // the last pod, and its score
    std::int64_t score = 0;
  };
  // What does not depend on the pod, kept while neither node nor snapshot change.
  struct NodeTerms {
    std::uint64_t version = 0;
    std::uint64_t snapshot = 0;
    std::int64_t cost = 0;                // F + w I
    std::int64_t size = 0;                // room of the empty node
    std::size_t empty_kind = kMostKinds;  // index into empty_kinds_, or kMostKinds
  };

  void renew();
  [[nodiscard]] std::int64_t overcommitment(NodeIndex node, const Requests& requests) const;
  [[nodiscard]] std::int64_t costOf(const TargetWorkload::Free& free, std::int64_t size) const;
  const NodeTerms& termsOf(NodeIndex node);
  std::size_t emptyKindOf(NodeIndex node);
  [[nodiscard]] std::int64_t scoreWith(const NodeTerms& before, NodeIndex node,
                                       const Requests& requests) const;

  ClusterState& state_;
  const PackingWeights weights_;
  ArrivalMix mix_;
  TargetWorkload target_;

  // The snapshot.
  std::uint64_t snapshot_ = 0;    // its number; 0: none yet
  std::uint64_t renewed_at_ = 0;  // arrivals
  std::size_t window_at_ = 0;     // arrivals in the window
  std::size_t nodes_at_ = 0;
  std::vector<NodeTerms> terms_;  // [slot]
  std::vector<EmptyKind> empty_kinds_;
};

}  // namespace stowage::placement
