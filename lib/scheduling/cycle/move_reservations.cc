#include "scheduling/cycle/move_reservations.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "conventions/node_keys.h"
#include "scheduling/algorithm/nominated_pods.h"
#include "scheduling/cache/trial.h"
#include "scheduling/queue/replacements.h"
#include "scheduling/state/nominations.h"

namespace stowage::scheduling {
namespace {

constexpr const char* kReservationsExpired = "the reservations have expired";

kubeapi::PodPtr placeholderOf(const kubeapi::Pod& pod) {
  auto copy = std::make_shared<kubeapi::Pod>(pod);
  copy->meta.uid = pod.meta.uid.str() + "/move";
  copy->spec.node_name = {};
  copy->status = {};
  return copy;
}

bool foundNoRoom(const Decision& decision) {
  return std::holds_alternative<Unschedulable>(decision.outcome) ||
         std::holds_alternative<Preempt>(decision.outcome);
}

placement::NodeIndex nodeTakenBy(const Decision& decision) {
  if (const auto* selected = std::get_if<SelectedNode>(&decision.outcome)) return selected->node;
  const auto* victims = std::get_if<Preempt>(&decision.outcome);
  return victims == nullptr ? placement::kNoNode : victims->candidates[victims->chosen].node;
}

std::vector<Symbol> cordonedNodesOf(const ClusterCache& cache) {
  std::vector<Symbol> names;
  for (placement::NodeIndex index = 0; index < cache.state().slots(); ++index) {
    if (!cache.state().present(index)) continue;
    const kubeapi::Node& node = *cache.nodeAt(index).node;
    if (node.unschedulable || conventions::isBeingRemoved(node)) names.push_back(node.meta.name);
  }
  return names;
}

Unschedulable onlyCordonedNodesFit() {
  return {.message =
              "only cordoned nodes have capacity for this pod, which replaces a pod of a cordoned "
              "node.",
          .preemption = {},
          .plugins = bitOf(pluginId("NodeUnschedulable")) | bitOf(pluginId("TaintToleration")) |
                     bitOf(pluginId("NodeResourcesFit")),
          .ends_nomination = true};
}

}  // namespace

// Takes some placeholders out of the Nominator for as long as it lives.
class MoveReservations::Lifted {
 public:
  template <typename Which>
  Lifted(MoveReservations& all, const Which& which) : nominator_(all.context_.nominator) {
    for (Move& move : all.moves_) {
      if (!move.held || !which(move)) continue;
      moves_.push_back(&move);
      nominator_.forget(move.placeholder->meta.uid);
    }
  }
  ~Lifted() {
    for (const Move* move : moves_)
      nominator_.reserve({ReservationKind::kMove, move->placeholder, move->planned.to});
  }
  Lifted(const Lifted&) = delete;
  Lifted& operator=(const Lifted&) = delete;

  [[nodiscard]] const std::vector<Move*>& moves() const { return moves_; }

 private:
  Nominator& nominator_;
  std::vector<Move*> moves_;
};

std::string MoveReservations::worded(const std::optional<MoveRefusal>& refusal,
                                     std::span<const PlannedMove> moves) const {
  if (!refusal) return {};
  const CachedPod* pod = context_.cache.find(moves[refusal->move].uid);
  if (pod == nullptr) return "a pod has been deleted";
  return "pod " + kubeapi::objectKey(pod->pod->meta) + ": " + refusal->why;
}

std::string MoveReservations::reserve(const Symbol& source, std::span<const PlannedMove> moves) {
  releaseNode(source);
  if (const auto refusal = checkMoves(cluster_, context_.profiles, source, moves, MoveOrder::kAny))
    return worded(refusal, moves);
  expiries_[source] = context_.clock.now() + kLifetime;
  context_.avoided_by_all.emptying.push_back(source);
  for (const PlannedMove& move : moves) {
    const kubeapi::PodPtr& pod =
        move.replacement != nullptr ? move.replacement : context_.cache.find(move.uid)->pod;
    moves_.push_back({move, source, placeholderOf(*pod)});
    context_.nominator.reserve({ReservationKind::kMove, moves_.back().placeholder, move.to});
  }
  return {};
}

std::string MoveReservations::renew(const Symbol& source) {
  const auto expiry = expiries_.find(source);
  if (expiry == expiries_.end()) return kReservationsExpired;
  expiry->second = context_.clock.now() + kLifetime;
  for (const Move& move : moves_) {
    if (move.source == source && !move.begun && !move.held)
      return "another pod needed the capacity on " + move.planned.to.str();
  }
  return {};
}

std::string MoveReservations::begin(const Symbol& uid, bool starts_first) {
  Move* move = find(uid);
  if (move == nullptr) return kReservationsExpired;
  if (std::string lost = renew(move->source); !lost.empty()) return lost;
  const Lifted lifted(*this, [&](const Move& each) {
    return &each == move || (each.source == move->source && !each.begun);
  });
  std::vector<PlannedMove> remaining = {move->planned};
  remaining.front().starts_first = starts_first;
  for (const Move* other : lifted.moves()) {
    if (other != move) remaining.push_back(other->planned);
  }
  const auto refusal =
      checkMoves(cluster_, context_.profiles, move->source, remaining, MoveOrder::kFirstNow);
  move->begun = !refusal;
  if (move->begun) move->planned.starts_first = starts_first;
  return worded(refusal, remaining);
}

void MoveReservations::undoBegin(const Symbol& uid) {
  if (Move* move = find(uid)) move->begun = false;
}

void MoveReservations::free(Move& move) {
  if (std::exchange(move.held, false)) endNomination(context_, move.placeholder, Symbol());
}

void MoveReservations::release(const Symbol& uid) {
  Move* move = find(uid);
  if (move == nullptr) return;
  free(*move);
  // From now on the replacement may preempt, unless it is the surge pod of a released pod.
  if (QueuedPod* entry = context_.queue.find(move->replacement))
    context_.queue.requeue(*entry, "AssignedPodDelete");
  // Keep the move while its pod terminates, because other pods may wait for that capacity. Storing
  // the pod's own uid as the replacement ensures that no pending pod matches the move.
  const CachedPod* evicted = move->begun ? context_.cache.find(uid) : nullptr;
  if (evicted != nullptr && evicted->pod->meta.deletion_time) {
    move->replacement = move->planned.uid;
    return;
  }
  moves_.erase(moves_.begin() + (move - moves_.data()));
}

void MoveReservations::releaseNode(const Symbol& source) {
  for (std::size_t i = moves_.size(); i-- > 0;) {
    if (moves_[i].source == source) release(moves_[i].planned.uid);
  }
  std::erase_if(moves_, [&](const Move& move) { return move.source == source; });
  std::erase(context_.avoided_by_all.emptying, source);
  expiries_.erase(source);
}

void MoveReservations::runTimers() {
  for (const auto& [source, expiry] : std::map(expiries_)) {
    if (expiry <= context_.clock.now()) releaseNode(source);
  }
}

base::SteadyTime MoveReservations::nextTimer() const {
  base::SteadyTime next = base::SteadyTime::max();
  for (const auto& [source, expiry] : expiries_) next = std::min(next, expiry);
  return next;
}

MoveReservations::Move* MoveReservations::find(const Symbol& uid) {
  const auto found =
      std::ranges::find_if(moves_, [&](const Move& move) { return move.planned.uid == uid; });
  return found == moves_.end() ? nullptr : &*found;
}

MoveReservations::Move* MoveReservations::moveOf(const kubeapi::Pod& replacement) {
  const auto found = std::ranges::find_if(moves_, [&](const Move& move) {
    if (!move.replacement.empty()) return move.replacement == replacement.meta.uid;
    return move.begun && mayReplace(replacement, *move.placeholder);
  });
  return found == moves_.end() ? nullptr : &*found;
}

Symbol MoveReservations::releasedPodFor(const kubeapi::Pod& pod) {
  if (context_.surges.empty()) return {};
  return context_.surges.releasedPodFor(pod, context_.clock.wallNow(), context_.queue);
}

// Returns the best node for a surge pod as if the released pod that it replaces were gone.
// Otherwise the old pod could push its replacement out of its zone. Returns "" if the released pod
// makes no difference, or if no node fits.
Symbol MoveReservations::bestNodeWithout(const Symbol& released_uid, ProfileRunner& profile,
                                         const PodToPlace& pod) {
  const CachedPod* released = context_.cache.find(released_uid);
  const kubeapi::PodSpec& spec = pod.pod.spec;
  if (released == nullptr || released->node == nullptr || pod.answers != nullptr ||
      (spec.spread.empty() && spec.affinity.pod_anti_affinity.empty()))
    return {};
  Trial trial(context_.cache);
  trial.takeOff(*released);
  ClusterView view = cluster_;
  view.preemption = nullptr;
  const placement::NodeIndex node = nodeTakenBy(decide(view, profile, pod));
  return node == placement::kNoNode ? Symbol() : context_.cache.nodeAt(node).name;
}

// Returns true if the pod fits on the node only after the evicted pods have terminated.
bool MoveReservations::fitsAfterEvictions(ProfileRunner& profile, const PodToPlace& pod,
                                          const Symbol& node) {
  const placement::NodeIndex index = context_.cache.state().findNode(node);
  if (index == placement::kNoNode) return false;
  ClusterView view = cluster_;
  view.has_reservation = pod.reserved_node != nullptr;
  const auto fits = [&] { return fitsOnNode(view, profile, {pod.pod, pod.shape}, index); };
  if (fits()) return false;
  Trial trial(context_.cache);
  for (const Move& move : moves_) {
    const CachedPod* evicted = move.begun ? context_.cache.find(move.planned.uid) : nullptr;
    // In a start-first move, the old pod may still be returned to its controller and stay.
    if (evicted != nullptr && (!move.planned.starts_first || evicted->pod->meta.deletion_time))
      trial.takeOff(*evicted);
  }
  return fits();
}

// Decides a pod that fits nowhere again, ignoring the reservations of moves that have not begun.
// Those on the chosen node are then cancelled.
Decision MoveReservations::giveWay(ClusterView& view, ProfileRunner& profile,
                                   const PodToPlace& pod) {
  Decision decision;
  {
    const Lifted lifted(*this, [](const Move& move) { return !move.begun; });
    decision = decide(view, profile, pod);
  }
  for (const auto& [source, expiry] : expiries_) {
    if (foundNoRoom(decision) && fitsAfterEvictions(profile, pod, source))
      return {WaitForEvictions{source}, decision.stats};
  }
  if (const auto taken = nodeTakenBy(decision); taken != placement::kNoNode) freeWaitingOn(taken);
  return decision;
}

void MoveReservations::freeWaitingOn(placement::NodeIndex node) {
  for (Move& move : moves_) {
    if (!move.begun && move.planned.to == context_.cache.nodeAt(node).name) free(move);
  }
}

void MoveReservations::giveWayTo(const std::function<std::vector<placement::NodeIndex>()>& place) {
  std::vector<placement::NodeIndex> taken;
  {
    const Lifted lifted(*this, [](const Move& move) { return !move.begun; });
    if (!lifted.moves().empty()) taken = place();
  }
  for (const placement::NodeIndex node : taken) freeWaitingOn(node);
}

Decision MoveReservations::decideBesideMoves(ProfileRunner& profile, PodToPlace pod) {
  const Symbol& uid = pod.pod.meta.uid;
  const bool has_waited = std::erase(waiting_, uid) > 0;
  std::erase_if(waiting_, [&](const Symbol& each) { return context_.queue.find(each) == nullptr; });
  ClusterView view = cluster_;
  Move* own = moveOf(pod.pod);
  const Symbol released = releasedPodFor(pod.pod);
  view.is_surge = !released.empty();
  // No filter keeps a surge pod that tolerates cordons off the nodes that are being emptied.
  const auto cordoned = view.is_surge ? cordonedNodesOf(context_.cache) : std::vector<Symbol>();
  std::vector<Symbol> last_choices = cordoned;
  std::ranges::copy_if(pod.failed_nodes, std::back_inserter(last_choices),
                       [&](const Symbol& node) { return std::ranges::count(cordoned, node) == 0; });
  pod.failed_nodes = last_choices;
  // decide() tries this node first, and runs all filters again with the released pod in place.
  const Symbol preferred =
      view.is_surge && own == nullptr ? bestNodeWithout(released, profile, pod) : Symbol();
  if (!preferred.empty()) pod.reserved_node = &preferred;
  if (own != nullptr) {
    own->replacement = uid;
    free(*own);
    pod.reserved_node = &own->planned.to;
    view.preemption = nullptr;
    view.has_reservation = true;
  }
  Decision decision = own != nullptr && fitsAfterEvictions(profile, pod, own->planned.to)
                          ? Decision{WaitForEvictions{own->planned.to}, {}}
                          : decide(view, profile, pod);
  if (foundNoRoom(decision) && !expiries_.empty()) decision = giveWay(view, profile, pod);
  if (const auto taken = nodeTakenBy(decision);
      taken != placement::kNoNode &&
      std::ranges::count(cordoned, context_.cache.nodeAt(taken).name) > 0)
    decision.outcome = onlyCordonedNodesFit();
  if (std::holds_alternative<WaitForEvictions>(decision.outcome)) waiting_.push_back(uid);
  // Autoscalers add no node for a pod that is still nominated.
  if (auto* rejected = std::get_if<Unschedulable>(&decision.outcome))
    rejected->ends_nomination |= has_waited;
  return decision;
}

}  // namespace stowage::scheduling
