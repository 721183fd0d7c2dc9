// Reservation: capacity on a node that is kept for a pod that is not there yet. Preemption,
// restarts, moves and gangs each decide when their reservations begin and end. The Nominator stores
// them, and algorithm/nominated_pods.h applies the table below. Plain values.
#pragma once

#include <array>
#include <cstdint>
#include <limits>
#include <optional>
#include <utility>

#include "kubeapi/pod.h"
#include "kubeapi/resources.h"
#include "scheduling/cache/gangs/membership.h"

namespace stowage::scheduling {

enum class ReservationKind : std::uint8_t {
  kNomination,  // a pending pod of any scheduler has a nominated node, usually after a preemption
  kRestart,     // the operator is recreating a member (restart_reservations.h)
  kMove,        // the rebalancer will move a pod there (cycle/move_reservations.h)
  kGang,        // a gang waits for members or for capacity (cycle/gang_holds.h)
};

// Every reservation blocks the pods of an equal or lower priority, except its owner.
struct ReservationPrecedence {
  const char* name;
  bool blocks_higher_priorities;
  // A pod that owns a reservation of another kind on the same node may use this capacity. So may
  // the replacement of a pod that has just left the node (vacancies.h).
  bool yields_to_other_kinds;
};
// By kind. A move blocks every priority because even an important pod should take other capacity if
// there is any. A gang yields because pods have already been evicted for the other kinds.
inline constexpr std::array<ReservationPrecedence, 4> kReservationPrecedence = {{
    {.name = "nomination", .blocks_higher_priorities = false, .yields_to_other_kinds = false},
    {.name = "restart", .blocks_higher_priorities = false, .yields_to_other_kinds = false},
    {.name = "move", .blocks_higher_priorities = true, .yields_to_other_kinds = false},
    {.name = "gang", .blocks_higher_priorities = false, .yields_to_other_kinds = true},
}};

struct Reservation {
  ReservationKind kind = ReservationKind::kNomination;
  // The filters count this pod on the node. Its uid identifies the reservation.
  kubeapi::PodPtr pod;
  base::Symbol node;
  GangKey gang = {};  // The gang that owns the reservation, if its kind is kGang.
  // Every attempt needs the requests of all reservations, so requests() computes them only once.
  mutable std::optional<std::pair<kubeapi::SchedulerFeatures, kubeapi::ResourceAmounts>>
      cached_requests = std::nullopt;

  [[nodiscard]] const kubeapi::ResourceAmounts& requests(
      const kubeapi::SchedulerFeatures& features) const {
    if (!cached_requests || cached_requests->first != features) {
      cached_requests.emplace(
          features,
          kubeapi::podRequests(*pod, kubeapi::RequestSource::kSpecOrStatus, features).amounts);
    }
    return cached_requests->second;
  }
  [[nodiscard]] const ReservationPrecedence& precedence() const {
    return kReservationPrecedence.at(static_cast<std::size_t>(kind));
  }
  [[nodiscard]] std::int32_t highestBlockedPriority() const {
    return precedence().blocks_higher_priorities ? std::numeric_limits<std::int32_t>::max()
                                                 : pod->spec.priority;
  }
  // A recreated pod has another uid, so the name identifies the owner.
  [[nodiscard]] bool isFor(const kubeapi::Pod& other) const {
    return kind != ReservationKind::kGang && pod->meta.name == other.meta.name &&
           pod->meta.ns == other.meta.ns;
  }
};

// What all reservations of one gang share.
struct GangHold {
  enum class Reason : std::uint8_t { kMinResources, kBelowMinimum, kFirstInQueue };
  GangKey gang;
  Reason reason = Reason::kMinResources;
  std::uint64_t number = 0;  // Older holds have lower numbers.
  bool has_devices = false;  // If set, no other pod gets the devices of the reserved nodes.
};

}  // namespace stowage::scheduling
