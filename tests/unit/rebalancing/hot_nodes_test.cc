// Tests the detection of hot nodes, whose measured CPU or memory usage stays high.
#include "rebalancing/hot_nodes.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "base/text.h"
#include "testing/builders/node_builder.h"

namespace stowage::rebalancing {
namespace {

class HotNodesTest : public ::testing::Test {
 protected:
  HotNodesTest() { objects.put(testing::makeNode("n").cpu("10").memory("10Gi").build()); }

  // Feeds one usage sample per minute. Returns a character for each: "H" if the node is hot, "-" if
  // it is not, and "?" if the detection is off.
  std::string see(const std::vector<std::string>& usages, int seconds_apart = 60) {
    std::string states;
    for (const std::string& usage : usages) {
      now += std::chrono::minutes(1);
      sampled += std::chrono::seconds(seconds_apart);
      const auto list = fmt::format(
          R"({{"items":[{{"metadata":{{"name":"n"}},"timestamp":"{}","usage":{{"{}":"{}"}}}}]}})",
          base::formatTime(sampled), usage.ends_with('i') ? "memory" : "cpu", usage);
      const bool on = hot.update(list, objects, {}, now).has_value();
      states += !hot.names().empty() ? 'H' : on ? '-' : '?';
    }
    return states;
  }

  snapshot::ClusterObjects objects;
  HotNodes hot;
  base::WallTime now{std::chrono::days(20'000)};
  base::WallTime sampled = now;
};

TEST_F(HotNodesTest, NeedsThreeSamplesInARowAndRecoversAtALowerThreshold) {
  EXPECT_EQ(see({"9", "9", "8", "9", "8600000001n", "9961472Ki", "8", "7"}), "-----HH-");
}

TEST_F(HotNodesTest, CountsTheSameSampleOnce) { EXPECT_EQ(see({"9", "9", "9", "9"}, 0), "----"); }

TEST_F(HotNodesTest, IsOffWithOldOrBrokenMetrics) {
  EXPECT_EQ(see({"9", "9", "9"}), "--H");
  EXPECT_EQ(see({"9", "9", "9", "9", "9", "9"}, 0), "HHHHH?");
  for (const char* text : {"", "<html>", R"({"items":null})", R"({"items":[1,{"metadata":[]})"})
    EXPECT_FALSE(hot.update(text, objects, {}, now)) << text;
}

}  // namespace
}  // namespace stowage::rebalancing
