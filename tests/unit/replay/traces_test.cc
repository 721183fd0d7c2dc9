// Tests the readers of the published cluster traces "openb" and "DLRM", using small files in the
// same formats.
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <span>
#include <string>

#include "replay/dlrm.h"
#include "replay/measures.h"
#include "replay/openb.h"

namespace stowage::replay {
namespace {

class Traces : public testing::Test {
 protected:
  void SetUp() override { std::filesystem::create_directories(folder_); }
  void TearDown() override { std::filesystem::remove_all(folder_); }
  void write(const std::string& name, const std::string& text) const {
    std::ofstream(folder_ / name) << text;
  }
  void writeOpenb() const {
    write("openb_node_list_gpu_node.csv",
          "sn,cpu_milli,memory_mib,gpu,model\na,64000,262144,2,X\nb,96000,262144,8,Y\n");
    write("openb_pod_list_small.csv",
          "name,cpu_milli,memory_mib,num_gpu,gpu_milli,gpu_spec\np,4000,1000,1,500,\n"
          "q,8000,2000,2,1000,X\n");
  }
  const std::filesystem::path folder_ =
      std::filesystem::path(testing::TempDir()) /
      (std::string("traces_") + testing::UnitTest::GetInstance()->current_test_info()->name());
};

TEST_F(Traces, OpenbPodsAreDrawnUntilTheDemandIsReached) {
  writeOpenb();
  EXPECT_EQ(openbNames(folder_.string()), std::vector<std::string>{"small"});
  const auto trace = readOpenb(folder_.string(), "small");
  ASSERT_TRUE(trace) << trace.error().toString();
  const Workload workload = drawOpenb(*trace, 50, 1);
  EXPECT_EQ(workload.nodes.size(), 2U);
  ASSERT_EQ(workload.shapes.size(), 2U);
  EXPECT_TRUE(workload.shapes[0].kinds.empty());
  EXPECT_EQ(workload.shapes[1].kinds.size(), 1U);
  std::int64_t arrived = 0;
  for (const Workload::Pod& pod : workload.pods) {
    arrived += workload.shapes[pod.shape].amounts[kOpenbGpu];
  }
  EXPECT_GE(arrived, 5000);
  EXPECT_LT(arrived, 7000);
}

TEST_F(Traces, OpenbFilesThatAreMissingOrHaveNoGpusAreErrors) {
  writeOpenb();
  EXPECT_FALSE(readOpenb(folder_.string(), "missing"));
  write("openb_pod_list_bad.csv", "name,cpu_milli\np,4000\n");
  EXPECT_FALSE(readOpenb(folder_.string(), "bad"));
  write("openb_pod_list_cpu.csv", "name,cpu_milli,memory_mib,num_gpu,gpu_milli\np,4000,1000,0,0\n");
  EXPECT_FALSE(readOpenb(folder_.string(), "cpu")) << "its pods would never fill the GPUs";
}

TEST_F(Traces, AllocationIsSampledAsTheDemandGrows) {
  writeOpenb();
  // A hundred pods fill the ten GPUs, so each pod adds one per cent.
  write("openb_pod_list_tenths.csv",
        "name,cpu_milli,memory_mib,num_gpu,gpu_milli\np,100,100,1,100\n");
  const auto trace = readOpenb(folder_.string(), "tenths");
  ASSERT_TRUE(trace);
  const Filling filling =
      fill(drawOpenb(*trace, 130.5, 3), kOpenbGpu, *findPolicy("Packing/Pack"), 3);
  EXPECT_EQ(filling.decisions, 131U);
  EXPECT_DOUBLE_EQ(filling.allocated.front(), 90);
  EXPECT_DOUBLE_EQ(filling.allocated.back(), 100);
  EXPECT_EQ(compaction(*trace, *findPolicy("FirstFit"), 3), 1.0);
}

TEST_F(Traces, CompactionIsUndefinedIfThePodsDoNotFitOnAllNodes) {
  std::string nodes = "sn,cpu_milli,memory_mib,gpu,model\n";
  for (int i = 0; i < 10; ++i) nodes += "a,64000,262144,2,X\n";
  write("openb_node_list_gpu_node.csv", nodes);
  write("openb_pod_list_picky.csv",
        "name,cpu_milli,memory_mib,num_gpu,gpu_milli,gpu_spec\np,100,100,1,1000,Z\n");
  const auto trace = readOpenb(folder_.string(), "picky");
  ASSERT_TRUE(trace);
  EXPECT_EQ(compaction(*trace, *findPolicy("FirstFit"), 3), std::nullopt);
}

TEST_F(Traces, DlrmInstancesComeAndGoAndKeepTheirLimitPerNode) {
  write("node_shapes.csv",
        "role,cpu,memory_gib,disk_gib,rdma_pct,gpu\nCN,16,64,100,100,0\nHN,16,64,100,100,8\n");
  write("disaggregated_DLRM_trace.csv",
        "role,app_name,creation_time,deletion_time,max_instance_per_node,cpu_request,"
        "memory_request,disk_request,rdma_request,gpu_request\n"
        "CN,a,,50,1,4,8.0,1,1,0\nCN,a,10,,1,4,8.0,1,1,0\nCN,b,20,20,-1,4,8.0,1,1,0\n"
        "HN,a,,,1,4,8.0,1,1,1\nCN,b,100,,-1,4,8.0,1,1,0\n");
  const auto workload = readDlrm(folder_.string(), "CN");
  ASSERT_TRUE(workload) << workload.error().toString();
  EXPECT_EQ(workload->pods.size(), 3U) << "one never ran, one has another role";
  const NodeUse use = useNodes(*workload, *findPolicy("Packing/Consolidate"), 1);
  EXPECT_EQ(use.failed, 0U);
  // One node is used for 10 s, two for 40 s and one for 50 s. The lower bound is one node
  // throughout.
  EXPECT_DOUBLE_EQ(use.bound_ratio, 1.4);
  EXPECT_FALSE(readDlrm(folder_.string(), "XN"));
}

TEST(Dlrm, OnlyInstancesThatRunAtTheStartAreShuffled) {
  Workload listed;
  for (std::uint32_t pod = 0; pod < 40; ++pod) {
    listed.events.push_back({.time = pod < 20 ? 0.0 : 5.0, .pod = pod});
  }
  const Workload shuffled = withShuffledStart(listed, 1);
  const std::span<const Workload::Event> events(shuffled.events);
  constexpr auto kPod = &Workload::Event::pod;
  EXPECT_TRUE(std::ranges::is_permutation(events, listed.events, {}, kPod, kPod));
  EXPECT_FALSE(std::ranges::is_sorted(events.first(20), {}, kPod));
  EXPECT_TRUE(std::ranges::is_sorted(events.last(20), {}, kPod));
  EXPECT_EQ(events[20].pod, 20U);
}

}  // namespace
}  // namespace stowage::replay
