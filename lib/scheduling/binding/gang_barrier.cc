// The part of BindingCycle that binds a gang. All members are assumed and reserved, and run
// PreBind side by side. No bind is sent before the needed number is ready. If that number gets out
// of reach, all members fail and free their nodes.

#include "scheduling/binding/binding_cycle.h"
#include "scheduling/state/nominations.h"

namespace stowage::scheduling {

std::shared_ptr<GangBarrier> BindingCycle::startGang(std::span<const Placement> members,
                                                     std::size_t needed) {
  auto barrier = std::make_shared<GangBarrier>();
  barrier->needed = needed;
  for (const Placement& member : members) {
    PendingBind& pending = assume(member.entry, member.node, member.attempt);
    pending.barrier = barrier;
    barrier->members.push_back(pending.request.pod.uid);
    endNomination(context_, pending.pod, pending.request.node);
  }
  for (const Placement& member : members) {
    if (PendingBind* pending = memberOf(*barrier, member.entry.pod->meta.uid))
      reserve(*pending, member.entry, member.node);
  }
  for (const Symbol& uid : barrier->members) {
    if (PendingBind* pending = memberOf(*barrier, uid)) run(*pending);
  }
  return barrier;
}

// Null: the pod has left the binding cycle.
BindingCycle::PendingBind* BindingCycle::memberOf(const GangBarrier& barrier, const Symbol& uid) {
  const auto found = pending_.find(uid);
  return found == pending_.end() || found->second.barrier.get() != &barrier ? nullptr
                                                                            : &found->second;
}

void BindingCycle::waitForGang(PendingBind& pending) {
  const auto admit = [this](PendingBind& member) {
    setState(member, State::kReadyToBind);
    unsent_members_.push_back(member.request.pod.uid);
  };
  const std::shared_ptr<GangBarrier> kept = pending.barrier;  // `pending` may fail below
  GangBarrier& barrier = *kept;
  setState(pending, State::kWaitingForGang);
  if (barrier.state == GangBarrier::State::kOpen) {
    admit(pending);
  } else if (barrier.state == GangBarrier::State::kClosed && ++barrier.ready >= barrier.needed) {
    for (const Symbol& uid : barrier.members) {
      const PendingBind* member = memberOf(barrier, uid);
      if (member != nullptr && member->state == State::kWaitingForGang) failsOnRecheck(*member);
    }
    if (barrier.state != GangBarrier::State::kClosed || barrier.ready < barrier.needed) return;
    barrier.state = GangBarrier::State::kOpen;
    for (const Symbol& uid : barrier.members) {
      PendingBind* member = memberOf(barrier, uid);
      if (member != nullptr && member->state == State::kWaitingForGang) admit(*member);
    }
  }
  sendGangs();
}

void BindingCycle::sendGangs() {
  for (; !unsent_members_.empty(); unsent_members_.pop_front()) {
    const auto found = pending_.find(unsent_members_.front());
    if (found == pending_.end() || found->second.state != State::kReadyToBind) continue;
    if (binderFull() || !send(found->second)) return;
  }
}

// `pending` has left the binding cycle.
void BindingCycle::leaveGang(const PendingBind& pending, std::string_view why) {
  if (pending.barrier == nullptr || pending.barrier->state != GangBarrier::State::kClosed) return;
  GangBarrier& barrier = *pending.barrier;
  if (pending.state == State::kWaitingForGang) --barrier.ready;
  if (barrier.members.size() - ++barrier.lost >= barrier.needed) return;
  cancelGang(barrier, "pod " + pending.request.pod.name.str() + ": " + std::string(why));
}

void BindingCycle::cancelGang(GangBarrier& barrier, const std::string& why) {
  if (barrier.state != GangBarrier::State::kClosed) return;
  barrier.state = GangBarrier::State::kBroken;
  for (const Symbol& uid : barrier.members) {
    if (memberOf(barrier, uid) != nullptr) fail(uid, "the pod group cannot start: " + why);
  }
}

void BindingCycle::failMembersOn(const Symbol& deleted_node) {
  if (podsIn(State::kWaitingForGang) == 0) return;
  std::vector<Symbol> members;
  for (const auto& [uid, pending] : pending_) {
    if (pending.state == State::kWaitingForGang && pending.request.node == deleted_node)
      members.push_back(uid);
  }
  for (const Symbol& uid : members) {
    if (pending_.contains(uid)) fail(uid, "node " + deleted_node.str() + " was deleted");
  }
}

}  // namespace stowage::scheduling
