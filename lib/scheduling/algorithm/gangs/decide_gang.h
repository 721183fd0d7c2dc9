// decideGang(): the scheduling algorithm for the waiting members of a gang. Like decide(), it
// returns plain values and changes nothing.
//
//   minResources ─► a trial in each topology domain ─ the minimum fits ─► kPlace
//                     └─► the same with preemption ── the minimum fits ─► kPreempt
//                           └─► kUnschedulable
//
// Texts: kube-scheduler plugins/gangscheduling and podgrouppreemption.go, v1.37.3.
#pragma once

#include <unordered_set>

#include "scheduling/algorithm/gangs/member_trial.h"
#include "scheduling/algorithm/gangs/topology_domains.h"

namespace stowage::scheduling {

struct GangDecision {
  enum class Outcome : std::uint8_t {
    kPlace,
    kPreempt,
    kWaitForVictims,  // of an earlier preemption; the nominations stay
    kUnschedulable,
    kError,
    kOutOfSteps,  // the next attempt goes on with the GangProgress
  };
  Outcome outcome = Outcome::kUnschedulable;
  std::size_t running = 0;     // members that have a node already
  std::size_t needed = 0;      // waiting members that must get one together
  MemberTrial trial = {};      // the best one; without preemption unless kPreempt
  TopologyDomain domain = {};  // of that trial; without nodes if the gang has no topology key
  std::string message = {};    // why the gang waits
  bool over_quota = false;     // it waits for a ResourceQuota, and not for room
};

// How far a decision has come that needs more steps than one attempt has.
struct GangProgress {
  struct InDomain {
    Symbol domain;
    MemberTrial trial;
  };
  // One pass over the domains.
  struct Sweep {
    std::unordered_set<Symbol> tried;
    std::optional<InDomain> open;        // the trial that has run out of steps
    std::optional<MemberTrial> forward;  // the failed trial before it, if that one is reversed
    std::optional<InDomain> best;
    PluginSet plugins = 0;
    std::string withheld = {};  // MemberTrial::withheld
    bool kept_by_budget = false;
  };
  Sweep placing;
  Sweep preempting;
  std::optional<Symbol> only_domain;  // no other is tried
};

// `members` is not empty, and the gang has passed the checks of gang_checks.h.
GangDecision decideGang(const ClusterView& view, ProfileRunner& profile, const Gang& gang,
                        std::vector<GangMember> members, GangProgress& progress);

// Where the members would go once other pods have ended: kPlace, or kPreempt with these pods as
// victims. Pods of any priority count, but not those of DaemonSets. If members have nodes, all of
// `members` are needed. They may be copies of lost members.
GangDecision awaitRoom(const ClusterView& view, ProfileRunner& profile, const Gang& gang,
                       std::vector<GangMember> members, GangProgress& progress,
                       const AwaitedPods& awaited);

}  // namespace stowage::scheduling
