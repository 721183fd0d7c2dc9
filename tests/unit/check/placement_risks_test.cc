// Tests what `kubectl stowage check` reports about pods that can run on only one node, and about
// replicas that share a node.
#include "unit/check/check_harness.h"

namespace stowage::check {
namespace {

class PlacementRisks : public CheckTest {
 protected:
  PlacementRisks() {
    for (const char* name : {"n1", "n2"})
      objects_.put(makeNode(name).cpu("4").memory("16Gi").build());
  }
  std::string text() { return checkText(run()); }
};

TEST_F(PlacementRisks, ReportsAPodWhoseOnlyNodeCouldNotFitLargerRequests) {
  objects_.put(
      makePod("db-0").owner("StatefulSet", "db").cpu("2").requireNodeName("n1").node("n1").build());
  objects_.put(makePod("web").cpu("1500m").node("n1").build());
  EXPECT_THAT(text(), HasSubstr("there is no other problem"));
  objects_.put(makePod("web").cpu("1501m").node("n1").build());
  EXPECT_THAT(text(), HasSubstr("StatefulSet default/db on n1"));
}

TEST_F(PlacementRisks, AServiceWhosePodsShareANodeIsNamed) {
  kubeapi::Service service;
  service.meta.ns = "default";
  service.meta.name = "db";
  service.selector = testing::labels({{"app", "db"}});
  objects_.put(std::make_shared<const kubeapi::Service>(service));
  objects_.put(makePod("a").label("app", "db").node("n1").build());
  objects_.put(makePod("b").label("app", "db").node("n2").build());
  EXPECT_THAT(text(), HasSubstr("nothing is wrong"));
  objects_.put(makePod("b").label("app", "db").node("n1").build());
  EXPECT_THAT(text(), HasSubstr("all replicas of 1 workload: Service default/db"));
}

TEST_F(PlacementRisks, ThePendingPodOfAnOperatorIsNamed) {
  auto pending = makePod("db-1").owner("Cluster", "db").cpu("2").requireNodeName("n1");
  pending.edit().meta.owners.front().api_version = "example.com/v1";
  objects_.put(pending.build());
  objects_.put(makePod("web").cpu("3").node("n1").build());
  EXPECT_THAT(text(), HasSubstr("Cluster default/db on n1"));
}

}  // namespace
}  // namespace stowage::check
