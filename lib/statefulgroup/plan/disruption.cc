#include "statefulgroup/plan/disruption.h"

#include <algorithm>

#include "statefulgroup/labels.h"
#include "statefulgroup/plan/claim_progress.h"
#include "statefulgroup/quorum.h"

namespace stowage::statefulgroup {

using kubeapi::group::Spec;
using kubeapi::group::UpdateOrder;

namespace {

int priorityOf(const Member& member, const Spec& spec) {
  if (rollingUpdateOf(spec).order == UpdateOrder::kOrdinalDescending) return 0;
  int last = 0;
  for (const auto& role : spec.roles) {
    if (role.name == member.agent.role.role) return role.update_priority;
    last = std::max(last, role.update_priority);
  }
  return last;  // a member that does not report its role may have any
}

// If the member's volume is local to its cordoned node, its next pod would stay pending.
bool mayBeStuck(const Member& member) {
  return member.node.unschedulable && !member.claims.empty();
}

bool countsFor(const Member& disrupted, const Member& other) {
  return disrupted.agent.behind ? other.available() : other.inSync();
}

}  // namespace

std::vector<const Member*> inUpdateOrder(const ShardView& shard, const Spec& spec) {
  std::vector<const Member*> members;
  for (const Member& member : shard.members) {
    if (member.hasPod()) members.push_back(&member);
  }
  std::sort(members.begin(), members.end(), [&](const Member* a, const Member* b) {
    // Others may have to wait until it has joined.
    if (isOutdatedAndUnanswered(*a, spec) != isOutdatedAndUnanswered(*b, spec))
      return isOutdatedAndUnanswered(*a, spec);
    // A member that has not joined cannot take over from the leader, so it is updated before it.
    if (isOutdatedAndUnanswered(*a, spec) && a->agent.countsAsJoined() != b->agent.countsAsJoined())
      return b->agent.countsAsJoined();
    // An operation that has begun is finished first.
    if (a->operation.has_value() != b->operation.has_value()) return a->operation.has_value();
    const int left = priorityOf(*a, spec);
    const int right = priorityOf(*b, spec);
    if (left != right) return left < right;
    if (mayBeStuck(*a) != mayBeStuck(*b)) return mayBeStuck(*b);
    return a->replica.ordinal > b->replica.ordinal;
  });
  return members;
}

int availableWithout(const ShardView& shard, const Member& member) {
  return static_cast<int>(
      std::count_if(shard.members.begin(), shard.members.end(), [&](const Member& other) {
        return !(other.replica == member.replica) && other.voter && countsFor(member, other) &&
               (!other.operation || other.operation->kind == OperationKind::kResize);
      }));
}

int votersFor(const ShardView& shard, const Spec& spec) {
  return std::max(shard.wanted ? wantedVoters(spec) : 0, shard.knownVoters());
}

int minAvailableVoters(const ShardView& shard, const Spec& spec) {
  return requiredVoters(spec, votersFor(shard, spec));
}

const Member* voterToWaitFor(const ShardView& shard, const Member& member, const Spec& spec) {
  if (!member.inSync() || !disruptsOneAtATime(spec)) return nullptr;
  // A member without a working agent may be updated before others that cannot catch up.
  const bool unanswered = isOutdatedAndUnanswered(member, spec);
  const auto found = std::ranges::find_if(shard.members, [&](const Member& other) {
    const bool counts = unanswered ? other.available() : other.inSync();
    return other.wanted && other.voter && !counts && !hasBegunToLeave(other, spec);
  });
  return found == shard.members.end() ? nullptr : &*found;
}

// A leaving member may be gone in a moment, or may stay for a long time. The shard must keep its
// minimum in both cases.
bool maySpare(const ShardView& shard, const Member& member, const Spec& spec) {
  if (voterToWaitFor(shard, member, spec) != nullptr) return false;
  const int leaving = static_cast<int>(
      std::count_if(shard.members.begin(), shard.members.end(), [&](const Member& other) {
        return !(other.replica == member.replica) && other.voter && countsFor(member, other) &&
               hasBegunToLeave(other, spec);
      }));
  const int others = availableWithout(shard, member);
  const int voters = votersFor(shard, spec);
  return others + leaving >= requiredVoters(spec, voters) &&
         others >= requiredVoters(spec, voters - leaving);
}

bool mayLeave(const ShardView& shard, const Member& member, const Spec& spec) {
  const int voters = votersFor(shard, spec);
  // Removing an unavailable member does not reduce the available voters.
  const int available = member.agent.behind ? shard.availableVoters() : shard.votersInSync();
  const bool has_minimum = !member.available() || available >= requiredVoters(spec, voters);
  if (!member.voter) return has_minimum;
  return has_minimum && availableWithout(shard, member) >= requiredVoters(spec, voters - 1);
}

bool hasBegunToLeave(const Member& member, const Spec& spec) {
  return spec.membership.mode != kubeapi::group::HookMode::kNone && member.operation &&
         member.operation->kind == OperationKind::kScaleIn;
}

bool isLeaving(const Member& member, const Spec& spec) {
  return hasUndeletedPod(member) && hasBegunToLeave(member, spec);
}

bool knowsNewestTermAlone(const ShardView& shard, const Member& member) {
  const bool alone =
      std::none_of(shard.members.begin(), shard.members.end(), [&](const Member& other) {
        return !(other.replica == member.replica) && (other.wanted || other.hasPod());
      });
  if (member.agent.role.term == 0 || alone) return false;
  return std::none_of(shard.members.begin(), shard.members.end(), [&](const Member& other) {
    // Without volumes, what a terminating pod on a silent node knows may be lost with it.
    const bool hangs = isTerminating(other) && member.claims.empty() &&
                       other.node.state == ObservedNode::State::kUnreachable;
    return !(other.replica == member.replica) && other.hasPod() && !hangs &&
           other.agent.role.term >= member.agent.role.term;
  });
}

bool updateInFlight(const Member& member) {
  // Two operations do not count as updates: a scale-in of a member that is wanted again, about
  // which agents may be asked for a long time, and a rejected in-place change that still waits for
  // its turn.
  if (!member.wanted || member.available())
    return member.wanted && member.operation && member.operation->kind != OperationKind::kScaleIn &&
           !(member.operation->kind == OperationKind::kUpdate && isMetadataOnly(member.in_place));
  return !hasUndeletedPod(member) || !member.outdated();
}

bool isBeingChanged(const Member& member) {
  if (!member.operation || !isInPlace(member.operation->kind)) return false;
  // The restart may stem from an earlier change, even if the recorded one was never applied.
  if (member.in_place_progress.kind == InPlaceProgress::Kind::kRestarting) return true;
  return member.operation->revision == member.revisions.pod &&
         !(member.settled() && member.available());
}

bool resizeFailed(const Member& member, const Spec& spec, WallTime now) {
  if (!member.wanted || !member.operation || member.outdated() ||
      !member.in_place_progress.isResize() ||
      rollingUpdateOf(spec).pod_update_policy == kubeapi::group::PodUpdatePolicy::kInPlaceOnly)
    return false;
  const auto deadline = std::chrono::seconds(rollingUpdateOf(spec).progress_deadline_seconds);
  return member.in_place_progress.kind == InPlaceProgress::Kind::kInfeasible ||
         now - member.operation->start >= deadline;
}

std::string whyRecreated(const Member& member, const Spec& spec, WallTime now) {
  if (resizeFailed(member, spec, now))
    return "not resized in place: " + member.in_place_progress.what;
  if (untilRestart(member, spec, now) == base::Duration::zero())
    return "expanding the file system needs a new pod";
  return {};
}

std::optional<int> slotOf(const kubeapi::MemberPod& pod) {
  const Symbol* slot = pod.meta.labels.find(kSlotLabel);
  return slot == nullptr ? std::nullopt : parseIndex(slot->view());
}

int slotOf(const Member& member) { return member.pod ? slotOf(*member.pod).value_or(-1) : -1; }

std::vector<int> slotsOf(const ShardView& shard) {
  std::vector<int> slots;
  for (const Member& member : shard.members) {
    if (member.hasPod() && member.voter) slots.push_back(slotOf(member));
  }
  return slots;
}

}  // namespace stowage::statefulgroup
