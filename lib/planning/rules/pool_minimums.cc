#include "planning/rules/pool_minimums.h"

#include <fmt/format.h>

#include <map>
#include <utility>

#include "base/one_line.h"
#include "base/text.h"
#include "conventions/capacity_labels.h"
#include "conventions/node_labels.h"
#include "input/missing_input.h"
#include "planning/rules/node_groups.h"

namespace stowage::planning {

std::vector<PoolMinimum> poolMinimums(const snapshot::Snapshot& snapshot) {
  const auto& nodes = snapshot.objects.all<kubeapi::Node>();
  std::vector<PoolMinimum> minimums;
  if (const auto& status = snapshot.autoscaler_status) {
    auto members = nodesOfGroups(*status, nodes);
    for (std::size_t i = 0; i < members.size(); ++i) {
      const auto& group = status->groups[i];
      if (group.min_size == 0) continue;
      minimums.push_back({"node group " + base::oneLine(shortGroupName(group.name), 200),
                          group.min_size, std::move(members[i])});
    }
  }
  std::map<std::string, std::vector<kubeapi::NodePtr>> system_pools;
  for (const kubeapi::NodePtr& node : nodes) {
    if (conventions::minimumPoolSizeOf(*node) > 0)
      system_pools[conventions::poolOf(*node)].push_back(node);
  }
  for (const auto& [name, members] : system_pools)
    minimums.push_back({"system pool", conventions::minimumPoolSizeOf(*members.front()), members});
  return minimums;
}

std::vector<std::string> poolMinimumNotes(const snapshot::Snapshot& snapshot) {
  const auto& status = snapshot.autoscaler_status;
  if (status == nullptr) return {};
  std::vector<std::string> notes;
  if (status->isStale(snapshot.taken)) {
    notes.push_back(fmt::format(
        "the minimum sizes of node groups may be outdated, because Cluster Autoscaler last wrote "
        "them at {}; if you have removed Cluster Autoscaler, delete the ConfigMap {}",
        base::formatTime(*status->updated), snapshot::kAutoscalerStatusName));
  }
  std::vector<std::string> unmatched;
  for (const PoolMinimum& minimum : poolMinimums(snapshot)) {
    if (minimum.nodes.empty()) unmatched.push_back(minimum.pool);
  }
  if (unmatched.empty()) return notes;
  notes.push_back(
      fmt::format("the plan ignores the minimum size of {}, because no node could be matched to "
                  "such a name; label each group's nodes with node-group=NAME",
                  input::firstFewNames(unmatched)));
  return notes;
}

}  // namespace stowage::planning
