// A Trial changes the cache temporarily. These tests check that its destructor removes the pods
// that it placed, and runs the rollback functions that plugins registered.
#include "scheduling/cache/trial.h"

#include <gtest/gtest.h>

#include "testing/builders/node_builder.h"
#include "testing/builders/pod_builder.h"

namespace stowage::testing {
namespace {

using scheduling::ClusterCache;
using scheduling::Trial;

class TrialTest : public ::testing::Test {
 protected:
  TrialTest() {
    for (const char* name : {"a", "b"}) cache_.setNode(makeNode(name).cpu("4").memory("8Gi"));
  }
  [[nodiscard]] placement::NodeIndex node(const char* name) const {
    return cache_.state().findNode(base::Symbol(name));
  }
  [[nodiscard]] std::int64_t requestedCpu(const char* name) const {
    return cache_.state().requested(placement::kCpu, node(name));
  }
  // Places two pods on different nodes.
  void place(Trial& trial) {
    trial.putOn(first_, node("a"));
    trial.putOn(second_, node("b"));
  }

  ClusterCache cache_;
  const kubeapi::PodPtr first_ = makePod("first").cpu("1");
  const kubeapi::PodPtr second_ = makePod("second").cpu("2");
};

TEST_F(TrialTest, RollsAllPlacementsBack) {
  const std::uint64_t changes = cache_.changes();
  {
    Trial trial(cache_);
    place(trial);
    EXPECT_EQ(requestedCpu("a"), 1000);
    EXPECT_EQ(requestedCpu("b"), 2000);
  }
  EXPECT_EQ(requestedCpu("a"), 0);
  EXPECT_EQ(requestedCpu("b"), 0);
  EXPECT_EQ(cache_.podCount(), 0U);
  EXPECT_EQ(cache_.changes(), changes);
  EXPECT_TRUE(cache_.consistent());
}

TEST_F(TrialTest, UndoesTheStepsOfPluginsInReverseOrder) {
  std::string undone;
  {
    Trial trial(cache_);
    trial.onRollBack([&] { undone += "first"; });
    trial.onRollBack([&] { undone += "second "; });
  }
  EXPECT_EQ(undone, "second first");
}

}  // namespace
}  // namespace stowage::testing
