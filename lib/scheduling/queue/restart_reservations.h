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
  // Longer than it takes: the operator creates the next pod once the disruption controller has
  // noticed that the last one is deleted, and waits at most five seconds for that.
  static constexpr base::Duration kTime = std::chrono::seconds(30);
  // Enough: the operator disrupts one member of a shard at a time. A tenant with forged pods cannot
  // reserve more than that.
  static constexpr std::size_t kMaxOfNamespace = 16;

  // False: too many are kept in its namespace.
  bool keep(const kubeapi::PodPtr& pod, base::SteadyTime now);
  [[nodiscard]] bool keeps(const Symbol& ns, const Symbol& name) const {
    return !by_name_.empty() && by_name_.contains({ns, name});
  }
  // Ends the reservation for a pod of that name. Returns its predecessor; null: there was none.
  kubeapi::PodPtr take(const Symbol& ns, const Symbol& name);
  // Ends a reservation that has expired, and returns its pod; null: there is none.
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
