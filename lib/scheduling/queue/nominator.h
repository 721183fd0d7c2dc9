// Nominator: the nominated nodes of waiting pods: of ours by preemption, of other schedulers' pods
// by their status. Pods of a lower or equal priority must leave the resources of nominated pods
// alone. A nomination of ours counts from the decision on; older states that the watch still shows
// do not end it. Single-threaded. Memory follows the number of nominated pods. Source of the
// semantics: kube-scheduler backend/queue/nominator.go, v1.36.3, which ignores the pods of other
// schedulers (docs/deviations.md).
#pragma once

#include <cstddef>
#include <cstdint>
#include <unordered_map>
#include <vector>

#include "kubeapi/pod.h"
#include "scheduling/cache/gangs/membership.h"

namespace stowage::scheduling {

using base::Symbol;

// Room that is held for a gang. Its placeholders are nominated for their nodes.
struct GangHold {
  enum class Reason : std::uint8_t { kMinResources, kBelowMinimum, kFirstInQueue };
  GangKey gang;
  Reason reason = Reason::kMinResources;
  std::uint64_t number = 0;  // older holds have lower ones
  bool has_devices = false;  // no other pod gets the devices of its nodes
};

class Nominator {
 public:
  using Holds = std::unordered_map<GangKey, GangHold, GangKeyHash>;

  void setHold(const GangHold& hold) { holds_[hold.gang] = hold; }
  // After its placeholders have been forgotten.
  void endHold(const GangKey& gang) { holds_.erase(gang); }
  void addPlaceholder(const kubeapi::PodPtr& placeholder, const Symbol& node, const GangKey& gang);
  [[nodiscard]] const Holds& holds() const { return holds_; }
  // Null: the nominated pod is no placeholder of a gang.
  [[nodiscard]] const GangHold* holdOf(const Symbol& uid) const;

  // Each of these returns the node on which the pod's nomination ended; "": none ended.

  // Our own decision, before the server knows of it. "" ends the nomination.
  Symbol decide(const kubeapi::PodPtr& pod, const Symbol& node);
  // A waiting pod of any scheduler as the watch shows it.
  Symbol observe(const kubeapi::PodPtr& pod);
  // The pod was placed or deleted.
  Symbol forget(const Symbol& uid);

  // The pod's nominated node; "": it has none.
  [[nodiscard]] Symbol nodeOf(const Symbol& uid) const;
  // The pods that are nominated for the node.
  [[nodiscard]] const std::vector<kubeapi::PodPtr>& on(const Symbol& node) const;
  // Nodes with nominated pods, in no order.
  [[nodiscard]] const std::unordered_map<Symbol, std::vector<kubeapi::PodPtr>>& nodes() const {
    return by_node_;
  }
  [[nodiscard]] bool empty() const { return by_node_.empty(); }
  // Rises with every nomination that begins, moves or ends.
  [[nodiscard]] std::uint64_t version() const { return version_; }
  // The required anti-affinity of a nominated pod may distinguish replicas by their own labels
  // (cache/peers/replica_labels.h).
  [[nodiscard]] bool nameReplicas() const { return naming_replicas_ > 0; }

 private:
  struct Nomination {
    kubeapi::PodPtr pod;
    Symbol node;
    bool unconfirmed = false;  // decided by us; the watch does not show it yet
  };
  Symbol put(Nomination nomination);

  std::unordered_map<Symbol, Nomination> nominations_;  // by uid
  std::unordered_map<Symbol, std::vector<kubeapi::PodPtr>> by_node_;
  Holds holds_;
  std::unordered_map<Symbol, GangKey> placeholders_;  // by uid
  std::uint64_t version_ = 0;
  std::size_t naming_replicas_ = 0;  // pods in by_node_
};

}  // namespace stowage::scheduling
