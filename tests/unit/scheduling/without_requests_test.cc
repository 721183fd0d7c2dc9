// Tests pods without requests in a whole scheduler.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <string>

#include "scheduling/plugins/packing/packing_plugin.h"
#include "testing/scheduling/scheduler_harness.h"

namespace stowage::testing {
namespace {

// Packing counts a pod without requests as 100m of CPU. A node with 4 cores therefore gets at most
// 40 such pods, as long as another node has fewer.
TEST(PodsWithoutRequests, DoNotAllLandOnOneNode) {
  for (const auto mode : {placement::PackingMode::kConsolidate, placement::PackingMode::kPack}) {
    HarnessOptions options;
    options.profile.args.edit<scheduling::PackingArgs>().mode = mode;
    SchedulerHarness harness(options);
    for (const char* name : {"a", "b", "c"}) harness.add(makeNode(name).cpu("4").memory("16Gi"));
    for (int i = 0; i < 100; ++i) harness.add(makePod("p" + std::to_string(i)));
    harness.settle();
    std::map<std::string, int> pods;
    for (int i = 0; i < 100; ++i) ++pods[harness.boundTo("p" + std::to_string(i))];
    EXPECT_THAT(pods, ::testing::SizeIs(3));
    EXPECT_THAT(pods, ::testing::Each(::testing::Pair(::testing::Ne(""), ::testing::Le(40))));
  }
}

}  // namespace
}  // namespace stowage::testing
