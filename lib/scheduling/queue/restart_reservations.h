// RestartReservations: members of StatefulGroups whose pod the operator has deleted in order to
// recreate it. The resources on the node stay reserved for a while for the next pod of the same
// name: a reservation (reservation.h) counts the deleted pod there. Single-threaded. Memory: a
// bounded number of pods in each namespace, each for kTime.
#pragma once

#include <cstddef>
#include <list>
#include <map>
#include <utility>
#include <vector>

#include "base/clock.h"
#include "kubeapi/pod.h"

namespace stowage::scheduling {

using base::Symbol;

class RestartReservations {
 public:
  // This leaves a wide margin. The operator creates the next pod once the disruption controller has
  // noticed the deletion, and waits at most five seconds for that.
  static constexpr base::Duration kTime = std::chrono::seconds(30);
  // This limits what a tenant can reserve with forged pods. It is enough, because the operator
  // disrupts only one member of a shard at a time.
  static constexpr std::size_t kMaxOfNamespace = 16;

  // Begins a reservation. Returns false if the name already has one, or the namespace has too many.
  bool keep(const kubeapi::PodPtr& pod, base::SteadyTime now);
  [[nodiscard]] bool keeps(const Symbol& ns, const Symbol& name) const {
    return !by_name_.empty() && by_name_.contains({ns, name});
  }
  // Ends the reservation for this name. Returns the deleted pod, or null if nothing was reserved.
  kubeapi::PodPtr take(const Symbol& ns, const Symbol& name);
  // Ends one expired reservation and returns its pod. Returns null if none has expired.
  kubeapi::PodPtr takeDue(base::SteadyTime now);
  [[nodiscard]] base::SteadyTime nextTimer() const;

  [[nodiscard]] std::size_t size() const { return kept_.size(); }

 private:
  struct Kept {
    kubeapi::PodPtr pod;
    base::SteadyTime until;
  };
  using Name = std::pair<Symbol, Symbol>;  // namespace and name

  std::list<Kept> kept_;  // oldest first
  std::map<Name, std::list<Kept>::iterator> by_name_;
  std::map<Symbol, std::size_t> of_namespace_;
};

}  // namespace stowage::scheduling
