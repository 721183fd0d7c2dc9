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
    kWaitForVictims,  // Earlier victims are still terminating. The members stay nominated.
    kUnschedulable,
    kError,
    kOutOfSteps,  // The work limit was reached. The next attempt resumes from GangProgress.
  };
  Outcome outcome = Outcome::kUnschedulable;
  std::size_t running = 0;     // members that have a node already
  std::size_t needed = 0;      // pending members that must be placed together
  MemberTrial trial = {};      // The best trial. It has victims only for kPreempt.
  TopologyDomain domain = {};  // The domain of that trial. An empty node list means all nodes.
  std::string message = {};    // why the gang waits
  bool over_quota = false;     // The gang waits for a ResourceQuota instead of capacity.
};

// The saved state of a decision that needs more steps (units of work) than one attempt may use.
struct GangProgress {
  struct InDomain {
    Symbol domain;
    MemberTrial trial;
  };
  // One pass over the domains.
  struct Sweep {
    std::unordered_set<Symbol> tried;
    std::optional<InDomain> open;  // the trial that has run out of steps
    // If `open` tries the members in reverse order, this is the failed trial in normal order.
    std::optional<MemberTrial> forward;
    std::optional<InDomain> best;
    PluginSet plugins = 0;
    std::string withheld = {};  // why lower-priority pods were spared, if any were
    bool kept_by_budget = false;
  };
  Sweep placing;
  Sweep preempting;
  std::optional<Symbol> only_domain;  // If set, no other domain is tried.
};

// `members` is not empty, and the gang has passed the checks of gang_checks.h.
GangDecision decideGang(const ClusterView& view, ProfileRunner& profile, const Gang& gang,
                        std::vector<GangMember> members, GangProgress& progress);

// Finds where the members would fit once other pods have ended. Returns kPlace if they fit now, or
// kPreempt with the pods to wait for as victims. Those may have any priority, but exclude DaemonSet
// pods. If part of the gang is placed, all of `members` must fit. They may be copies of lost
// members.
GangDecision awaitRoom(const ClusterView& view, ProfileRunner& profile, const Gang& gang,
                       std::vector<GangMember> members, GangProgress& progress,
                       const AwaitedPods& awaited);

}  // namespace stowage::scheduling
