// The part of BindingCycle that binds a pod group. All members are assumed and reserved, and run
// PreBind side by side. No bind is sent before the needed number is ready. If that number gets out
// of reach, all members fail and free their nodes.

#include "scheduling/binding/binding_cycle.h"
#include "scheduling/state/nominations.h"

namespace stowage::scheduling {

std::shared_ptr<GroupBarrier> BindingCycle::startGroup(std::span<const Placement> members,
                                                       std::size_t needed) {
  auto barrier = std::make_shared<GroupBarrier>();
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
BindingCycle::PendingBind* BindingCycle::memberOf(const GroupBarrier& barrier, const Symbol& uid) {
  const auto found = pending_.find(uid);
  return found == pending_.end() || found->second.barrier.get() != &barrier ? nullptr
                                                                            : &found->second;
}

void BindingCycle::waitForGroup(PendingBind& pending) {
  const auto admit = [this](PendingBind& member) {
    setState(member, State::kReadyToBind);
    unsent_members_.push_back(member.request.pod.uid);
  };
  const std::shared_ptr<GroupBarrier> kept = pending.barrier;  // `pending` may fail below
  GroupBarrier& barrier = *kept;
  setState(pending, State::kWaitingForGroup);
  if (barrier.state == GroupBarrier::State::kOpen) {
    admit(pending);
  } else if (barrier.state == GroupBarrier::State::kClosed && ++barrier.ready >= barrier.needed) {
    for (const Symbol& uid : barrier.members) {
      const PendingBind* member = memberOf(barrier, uid);
      if (member != nullptr && member->state == State::kWaitingForGroup) failsOnRecheck(*member);
    }
    if (barrier.state != GroupBarrier::State::kClosed || barrier.ready < barrier.needed) return;
    barrier.state = GroupBarrier::State::kOpen;
    for (const Symbol& uid : barrier.members) {
      PendingBind* member = memberOf(barrier, uid);
      if (member != nullptr && member->state == State::kWaitingForGroup) admit(*member);
    }
  }
  sendGroups();
}

void BindingCycle::sendGroups() {
  for (; !unsent_members_.empty(); unsent_members_.pop_front()) {
    const auto found = pending_.find(unsent_members_.front());
    if (found == pending_.end() || found->second.state != State::kReadyToBind) continue;
    if (binderFull() || !send(found->second)) return;
  }
}

// `pending` has left the binding cycle.
void BindingCycle::leaveGroup(const PendingBind& pending, std::string_view why) {
  if (pending.barrier == nullptr || pending.barrier->state != GroupBarrier::State::kClosed) return;
  GroupBarrier& barrier = *pending.barrier;
  if (pending.state == State::kWaitingForGroup) --barrier.ready;
  if (barrier.members.size() - ++barrier.lost >= barrier.needed) return;
  cancelGroup(barrier, "pod " + pending.request.pod.name.str() + ": " + std::string(why));
}

void BindingCycle::cancelGroup(GroupBarrier& barrier, const std::string& why) {
  if (barrier.state != GroupBarrier::State::kClosed) return;
  barrier.state = GroupBarrier::State::kBroken;
  for (const Symbol& uid : barrier.members) {
    if (memberOf(barrier, uid) != nullptr) fail(uid, "the pod group cannot start: " + why);
  }
}

void BindingCycle::failMembersOn(const Symbol& deleted_node) {
  if (podsIn(State::kWaitingForGroup) == 0) return;
  std::vector<Symbol> members;
  for (const auto& [uid, pending] : pending_) {
    if (pending.state == State::kWaitingForGroup && pending.request.node == deleted_node)
      members.push_back(uid);
  }
  for (const Symbol& uid : members) {
    if (pending_.contains(uid)) fail(uid, "node " + deleted_node.str() + " was deleted");
  }
}

}  // namespace stowage::scheduling
