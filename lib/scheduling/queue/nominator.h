// Nominator: all reservations (reservation.h), by node. A nomination of ours counts from the
// decision on, and older states that the watch still shows do not end it. Single-threaded.
// Source of the semantics: kube-scheduler backend/queue/nominator.go, v1.36.3, which ignores the
// pods of other schedulers (docs/reference/deviations.md).
#pragma once

#include <cstddef>
#include <cstdint>
#include <unordered_map>
#include <utility>
#include <vector>

#include "kubeapi/pod.h"
#include "scheduling/queue/reservation.h"

namespace stowage::scheduling {

using base::Symbol;

class Nominator {
 public:
  using Holds = std::unordered_map<GangKey, GangHold, GangKeyHash>;

  void setHold(const GangHold& hold) { holds_[hold.gang] = hold; }
  // Call forget() for all reservations of the gang first.
  void endHold(const GangKey& gang) { holds_.erase(gang); }
  [[nodiscard]] const Holds& holds() const { return holds_; }
  // Returns null unless the reservation belongs to a gang.
  [[nodiscard]] const GangHold* holdOf(const Reservation& reservation) const;

  // Adds a reservation that the API server knows nothing about. forget() ends it.
  void reserve(Reservation reservation) { put({std::move(reservation), true}); }

  // The next three functions return the node on which the pod's nomination has ended, or "" if no
  // nomination has ended.

  // Records our own nomination before the API server knows it. An empty `node` ends it.
  Symbol decide(const kubeapi::PodPtr& pod, const Symbol& node);
  // Records the nomination that the watch shows for a pending pod of any scheduler.
  Symbol observe(const kubeapi::PodPtr& pod);
  // The pod was placed or deleted.
  Symbol forget(const Symbol& uid);

  // Returns the pod's nominated node, or "" if it has none.
  [[nodiscard]] Symbol nodeOf(const Symbol& uid) const;
  // Returns null if there is none.
  [[nodiscard]] const Reservation* find(const Symbol& uid) const;
  [[nodiscard]] const std::vector<Reservation>& on(const Symbol& node) const;
  // Nodes with reservations, in no order.
  [[nodiscard]] const std::unordered_map<Symbol, std::vector<Reservation>>& nodes() const {
    return by_node_;
  }
  [[nodiscard]] bool empty() const { return by_node_.empty(); }
  // Rises with every nomination that begins, moves or ends.
  [[nodiscard]] std::uint64_t version() const { return version_; }
  // Returns whether the required anti-affinity of any nominated pod selects by a label that differs
  // between replicas (cache/peers/replica_labels.h).
  [[nodiscard]] bool nameReplicas() const { return naming_replicas_ > 0; }

 private:
  struct Nomination : Reservation {
    bool unconfirmed = false;  // decided by us; the watch does not show it yet
  };
  Symbol put(Nomination nomination);

  std::unordered_map<Symbol, Nomination> nominations_;  // by uid
  std::unordered_map<Symbol, std::vector<Reservation>> by_node_;
  Holds holds_;
  std::uint64_t version_ = 0;
  std::size_t naming_replicas_ = 0;  // The number of pods in by_node_ with such anti-affinity.
};

}  // namespace stowage::scheduling
