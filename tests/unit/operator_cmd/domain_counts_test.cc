#include "cmd/operator/domain_counts.h"

#include <gtest/gtest.h>

namespace stowage::operator_cmd {
namespace {

std::shared_ptr<const kubeapi::Node> nodeIn(const char* zone) {
  auto node = std::make_shared<kubeapi::Node>();
  if (*zone != 0) node->meta.labels.set("zone", zone);
  return node;
}

TEST(DomainCounts, CountsDistinctLabelValuesAndRecountsAfterTheCacheExpires) {
  base::ManualClock clock;
  DomainCounts counts(clock);
  DomainCounts::Nodes nodes = {nodeIn("a"), nodeIn("b"), nodeIn("a"), nodeIn("")};
  int looks = 0;
  const auto look = [&] {
    ++looks;
    return nodes;
  };
  EXPECT_EQ(counts.count("zone", look), 2);
  EXPECT_EQ(counts.count("rack", look), 0);
  nodes.push_back(nodeIn("c"));
  EXPECT_EQ(counts.count("zone", look), 2);
  EXPECT_EQ(looks, 2);
  clock.advance(std::chrono::seconds(11));
  EXPECT_EQ(counts.count("zone", look), 3);
}

TEST(DomainCounts, ANodeThatChangesItsDomainIsCountedAtOnce) {
  base::ManualClock clock;
  DomainCounts counts(clock);
  DomainCounts::Nodes nodes = {nodeIn("a"), nodeIn("")};
  int looks = 0;
  const auto look = [&] {
    ++looks;
    return nodes;
  };
  const base::Symbol zone("zone");
  EXPECT_TRUE(counts.changed(nullptr, nodeIn("b").get()).empty());  // no key has been counted yet
  EXPECT_EQ(counts.count(zone, look), 1);
  EXPECT_EQ(counts.changed(nodeIn("").get(), nodeIn("b").get()), std::vector{zone});
  nodes[1] = nodeIn("b");
  EXPECT_EQ(counts.count(zone, look), 2);
  // A node update that keeps the label causes no recount.
  EXPECT_TRUE(counts.changed(nodes[1].get(), nodeIn("b").get()).empty());
  EXPECT_EQ(counts.count(zone, look), 2);
  EXPECT_EQ(looks, 2);
  EXPECT_EQ(counts.changed(nodes[1].get(), nullptr), std::vector{zone});
  nodes.pop_back();
  // A node that is added during the count invalidates the result.
  EXPECT_EQ(counts.count(zone,
                         [&] {
                           counts.changed(nullptr, nodeIn("c").get());
                           return nodes;
                         }),
            1);
  nodes.push_back(nodeIn("c"));
  EXPECT_EQ(counts.count(zone, look), 2);
}

}  // namespace
}  // namespace stowage::operator_cmd
