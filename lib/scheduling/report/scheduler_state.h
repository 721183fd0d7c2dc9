// SchedulerState: all that the next decisions of a scheduler depend on, beside the objects that are
// neither nodes nor pods. Another Scheduler that gets the same objects in this order, and then
// restores the memory, decides alike. Plain values; taken between two decisions.
#pragma once

#include <string>
#include <vector>

#include "kubeapi/node.h"
#include "kubeapi/pod.h"
#include "kubeapi/scheduler_features.h"
#include "scheduling/framework/profile.h"
#include "scheduling/outcomes/avoided_nodes.h"
#include "scheduling/outcomes/node_outcomes.h"

namespace stowage::scheduling {

// What only the process knows: no object shows it.
struct SchedulerMemory {
  struct Arrivals {
    std::string scheduler_name;
    std::vector<kubeapi::PodPtr> pods;  // oldest first (shapes/recent_arrivals.h)
  };
  std::vector<Arrivals> arrivals;
  std::vector<NodeOutcomes::Saved> failures;
  std::vector<Symbol> tried;              // uids of waiting pods that have counted as arrivals
  std::vector<kubeapi::PodPtr> reserved;  // deleted pods whose node is kept for their successor
  AvoidedByAll avoided_by_all;
};

struct SchedulerState {
  std::vector<Profile> profiles;
  kubeapi::SchedulerFeatures features;
  std::vector<kubeapi::NodePtr> nodes;  // in the order that breaks ties
  // The pods on these nodes, then the waiting pods of the profiles. Assumed pods have their node,
  // and nominated pods their nominated node, even if the API server does not show it yet.
  std::vector<kubeapi::PodPtr> pods;
  SchedulerMemory memory;
};

struct Context;
// Linear in the cluster, but it copies only the pods that are ahead of the API server.
SchedulerState saveState(Context& context);
// Only `failures` and `avoided_by_all`.
SchedulerMemory saveAvoidedNodes(const Context& context);
// Call it after all objects have been handled.
void restoreMemory(Context& context, const SchedulerMemory& memory);
// Scores that learn from arrivals start over from the last ones, as restoreMemory() does.
void replayArrivals(Context& context);

}  // namespace stowage::scheduling
