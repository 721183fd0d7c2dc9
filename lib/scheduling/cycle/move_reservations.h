// MoveReservations is the scheduler's part in emptying a node (lib/rebalancing). It reserves
// capacity on each target node with a placeholder pod in the Nominator, and hands that capacity to
// the moved pod's replacement. It also places surge pods (state/surge_pods.h). A surge pod replaces
// a released pod, which keeps running while its controller no longer counts it. Single-threaded.
//
//   reserve() ─► reserved ─ begin() ─► begun ─ the replacement is decided ─► inherited
//                   └─ a pod fits nowhere else ─► lost
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "scheduling/algorithm/decide.h"
#include "scheduling/algorithm/move_check.h"
#include "scheduling/state/context.h"

namespace stowage::scheduling {

class MoveReservations {
 public:
  // The reservations for a source node expire after this time, unless renew() is called.
  static constexpr base::Duration kLifetime = std::chrono::minutes(5);

  MoveReservations(Context& context, const ClusterView& cluster)
      : context_(context), cluster_(cluster) {}

  // The next three functions return "" on success, and otherwise the reason for the refusal.

  // Reserves capacity for all moves or for none. On success, other pods avoid the source node.
  std::string reserve(const Symbol& source, std::span<const PlannedMove> moves);
  // Refuses once a reservation of the node is lost.
  std::string renew(const Symbol& source);
  // Call this before evicting the pod, or before releasing it if `starts_first` is set. It checks
  // the remaining moves of the pod's node again, with this one first.
  std::string begin(const Symbol& uid, bool starts_first = false);
  // The eviction was refused.
  void undoBegin(const Symbol& uid);
  void release(const Symbol& uid);
  void releaseNode(const Symbol& source);

  void runTimers();
  [[nodiscard]] base::SteadyTime nextTimer() const;

  [[nodiscard]] bool idle() const {
    return expiries_.empty() && waiting_.empty() && context_.surges.empty();
  }
  [[nodiscard]] bool isReplacement(const kubeapi::Pod& pod) {
    return moveOf(pod) != nullptr || !releasedPodFor(pod).empty();
  }
  // Wraps decide() to take moves and surge pods into account. Use it unless idle() is true.
  Decision decideBesideMoves(ProfileRunner& profile, PodToPlace pod);
  // For a gang: calls `place` without the reservations of moves that have not begun, and ends those
  // on the nodes that it returns.
  void giveWayTo(const std::function<std::vector<placement::NodeIndex>()>& place);

 private:
  struct Move {
    PlannedMove planned;
    Symbol source;
    kubeapi::PodPtr placeholder;
    bool held = true;  // the placeholder is nominated
    bool begun = false;
    Symbol replacement = {};  // uid
  };
  class Lifted;

  Move* find(const Symbol& uid);
  Move* moveOf(const kubeapi::Pod& replacement);
  Symbol releasedPodFor(const kubeapi::Pod& pod);
  Symbol bestNodeWithout(const Symbol& released_uid, ProfileRunner& profile, const PodToPlace& pod);
  void free(Move& move);
  void freeWaitingOn(placement::NodeIndex node);
  [[nodiscard]] std::string worded(const std::optional<MoveRefusal>& refusal,
                                   std::span<const PlannedMove> moves) const;
  bool fitsAfterEvictions(ProfileRunner& profile, const PodToPlace& pod, const Symbol& node);
  Decision giveWay(ClusterView& view, ProfileRunner& profile, const PodToPlace& pod);

  Context& context_;
  const ClusterView& cluster_;
  std::vector<Move> moves_;
  std::map<Symbol, base::SteadyTime> expiries_;  // by source
  std::vector<Symbol> waiting_;  // the uids of pods whose last decision was WaitForEvictions
};

}  // namespace stowage::scheduling
