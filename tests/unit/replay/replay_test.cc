#include "replay/replay.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <string>

namespace stowage::replay {
namespace {

// Returns two nodes that each have 8 cores and two GPUs. The nodes have different GPU models.
Workload twoNodes() {
  Workload workload;
  workload.resources = {"cpu", "memory", "gpu"};
  workload.devices = 2;
  workload.nodes = {{{8000, 8000, 2000}, 0}, {{8000, 8000, 2000}, 1}};
  return workload;
}

void arrive(Workload& workload, const Workload::Shape& shape) {
  const auto pod = static_cast<std::uint32_t>(workload.pods.size());
  workload.shapes.push_back(shape);
  workload.pods.push_back({.shape = pod});
  workload.events.push_back({.pod = pod});
}

const PolicyEntry& policy(const std::string& name) {
  for (const PolicyEntry& entry : policies()) {
    if (entry.name == name) return entry;
  }
  throw std::invalid_argument(name);
}

TEST(Replay, CountsWhatArrivesWhatIsPlacedAndTheNodesInUse) {
  Workload workload = twoNodes();
  for (int i = 0; i < 5; ++i) arrive(workload, {.amounts = {1000, 0, 600}, .kinds = {}});
  workload.events.push_back({.departure = true, .pod = 0});
  const Progress end = replay(workload, policy("FirstFit"), 1);
  EXPECT_EQ(end.arrived, (Workload::Amounts{5000, 0, 3000}));
  EXPECT_EQ(end.allocated, (Workload::Amounts{3000, 0, 1800}));
  EXPECT_EQ(end.placed, 4U) << "one on each device";
  EXPECT_EQ(end.failed, 1U);
  EXPECT_EQ(end.nodes, 2U);
}

TEST(Replay, RespectsAcceptedNodeKindsAndPerNodeLimitsOfGroups) {
  Workload workload = twoNodes();
  arrive(workload, {.amounts = {1000, 0, 0}, .kinds = {1}});
  arrive(workload, {.amounts = {1000, 0, 0}, .kinds = {}, .limited_group = 7, .most_on_node = 1});
  arrive(workload, {.amounts = {1000, 0, 0}, .kinds = {}, .limited_group = 7, .most_on_node = 1});
  arrive(workload, {.amounts = {1000, 0, 0}, .kinds = {}, .limited_group = 7, .most_on_node = 1});
  std::vector<NodeIndex> nodes;
  replay(workload, policy("FirstFit"), 1,
         [&](const Workload::Event& event, const Progress&, const Cluster& cluster) {
           nodes.push_back(cluster.nodeOf(event.pod));
           return true;
         });
  EXPECT_EQ(nodes, (std::vector<NodeIndex>{1, 0, 1, placement::kNoNode}));
}

}  // namespace
}  // namespace stowage::replay
