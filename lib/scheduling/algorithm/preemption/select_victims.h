// selectVictims: the pods that must leave one node so that a pod fits there: as few and as
// unimportant as can be. Pure; the node is behind an interface.
// Source of the semantics: kube-scheduler plugins/defaultpreemption/default_preemption.go
// (SelectVictimsOnNode).
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "kubeapi/pod.h"
#include "kubeapi/scheduler_features.h"
#include "scheduling/algorithm/preemption/disruption_budgets.h"

namespace stowage::scheduling {

// What a pod is to its gang. Within a priority, the last of these is spared first.
enum class VictimRole : std::uint8_t {
  kIdle,         // its gang is below its minimum already
  kAlone,        // it is in no gang, or the gang can do without its members on this node
  kPartlySpare,  // the gang can do without some of them
  kEssential,
};

struct GangLoss {
  std::size_t broken = 0;  // gangs that fall below their minimum
  std::size_t misfit = 0;  // how far their sizes are from what the preemptor needs
  bool idle = false;       // all victims are kIdle
};

// One node on which pods are taken off and put back to see what the pod needs.
class WhatIf {
 public:
  virtual ~WhatIf() = default;
  virtual void takeOff(const kubeapi::PodPtr& victim) = 0;
  virtual void putBack(const kubeapi::PodPtr& victim) = 0;
  // Whether the pod fits the node as it stands now.
  virtual bool fits() = 0;
  // The other pods, on any node, that leave with the victim: its gang is disrupted as a whole.
  virtual std::vector<kubeapi::PodPtr> siblingsOf(const kubeapi::Pod& /*victim*/) { return {}; }
  [[nodiscard]] virtual VictimRole roleOf(const kubeapi::Pod& /*victim*/) const {
    return VictimRole::kAlone;
  }
  // Another scheduler would place the victim's replacement, and ignore our nomination.
  [[nodiscard]] virtual bool isReplacedByOthers(const kubeapi::Pod& /*victim*/) const {
    return false;
  }
  // What earlier victims of the same preemption have left of the budgets. Null: there are none.
  [[nodiscard]] virtual const BudgetLedger* spent() const { return nullptr; }
};

struct Victims {
  enum class Outcome {
    kFound,
    kNoneAllowed,  // no pod there may be evicted for this one
    kDoesNotFit,   // not even when all of them leave; they are off the node then
    kNoneNeeded,   // it fits as it is
  };
  Outcome outcome = Outcome::kNoneAllowed;
  std::vector<kubeapi::PodPtr> pods;  // most important first
  std::size_t violations = 0;         // of them, pods whose budget is overdrawn
  GangLoss loss = {};
  bool contested = false;  // WhatIf::isReplacedByOthers() holds for one of them
};

// `evictable`: the pods of the node that may leave, one for each gang of siblings. The node is
// left without the victims.
Victims selectVictims(WhatIf& node, std::vector<kubeapi::PodPtr> evictable,
                      const DisruptionBudgets& budgets,
                      const kubeapi::SchedulerFeatures& features = {});

}  // namespace stowage::scheduling
