// Tests what `kubectl stowage check` reports on GKE, AKS Automatic and EKS Auto Mode.
#include <gmock/gmock.h>

#include "check/check.h"
#include "check/rules.h"
#include "check/setup_advice.h"
#include "testing/builders/node_builder.h"
#include "testing/builders/pod_builder.h"

namespace stowage::check {
namespace {

using ::testing::HasSubstr;
using testing::makeNode;
using testing::makePod;
using ::testing::Not;
using ::testing::StartsWith;

constexpr const char* kNameOnGke = "gke.io/optimize-utilization-scheduler";

class CheckProvidersTest : public ::testing::Test {
 protected:
  void install(config::RebalancingMode mode, const std::string& node_selector = "") {
    input_.programs = {{"scheduler", "home", "one", "", "", 2, 2, nullptr}};
    config::RebalancingConfig& rebalancing = input_.programs[0].rebalancing.emplace();
    rebalancing.mode = mode;
    rebalancing.node_selector = node_selector;
  }
  void addNodeOfPool(const char* pool, const char* compute_type) {
    snapshot_.objects.put(makeNode(pool)
                              .label("karpenter.sh/nodepool", pool)
                              .label("eks.amazonaws.com/compute-type", compute_type)
                              .build());
  }
  std::string text() {
    std::vector<CheckFinding> findings;
    checkProviders(input_, snapshot_, findings);
    return checkText(findings);
  }
  std::string textOfFiles() { return checkText(checkObjects(snapshot_)); }

  CheckInput input_;
  snapshot::Snapshot snapshot_;
};

TEST_F(CheckProvidersTest, TheAksPolicyFailsTheCheckOnlyIfItBlocksAnInstallation) {
  input_.aks_policy = PolicyEffect::kDenies;
  EXPECT_THAT(text(), StartsWith("note   AKS Automatic: the policy aks-managed-custom-scheduler"));
  install(config::RebalancingMode::kDisabled);
  EXPECT_THAT(text(), StartsWith("wrong  AKS Automatic: the policy"));
  input_.aks_policy = PolicyEffect::kNotEnforced;
  EXPECT_THAT(text(), StartsWith("note   AKS Automatic: once it is enforced"));
  input_.aks_policy = PolicyEffect::kMayDeny;
  EXPECT_THAT(text(), StartsWith("note   AKS Automatic: with managed system node pools"));
}

TEST_F(CheckProvidersTest, AksIsDetectedFromNodesIfThePoliciesAreUnreadable) {
  input_.aks_policy = PolicyEffect::kUnread;
  snapshot_.objects.put(makeNode("plain").build());
  EXPECT_EQ(text(), "");
  snapshot_.objects.put(makeNode("user").label("kubernetes.azure.com/cluster", "c").build());
  EXPECT_THAT(text(), StartsWith("note   the admission policies could not be read"));
  EXPECT_THAT(textOfFiles(), Not(HasSubstr("AKS")));
  auto hosted = std::make_shared<kubeapi::Node>(*makeNode("hosted").build());
  hosted->taints.emplace_back().key = "kubernetes.azure.com/hostedvm";
  snapshot_.objects.put(kubeapi::NodePtr(hosted));
  EXPECT_THAT(text(), StartsWith("note   AKS Automatic: with managed system node pools"));
  EXPECT_THAT(textOfFiles(), HasSubstr("AKS Automatic"));
}

TEST_F(CheckProvidersTest, TheRebalancerMustLeaveTheBuiltInPoolsOfEksAlone) {
  install(config::RebalancingMode::kEnabled);
  addNodeOfPool("system", "ec2");
  EXPECT_EQ(text(), "") << "a Karpenter of the user's own";
  addNodeOfPool("own", "auto");
  EXPECT_THAT(text(), StartsWith("note   EKS Auto Mode manages 1 node;"));
  addNodeOfPool("general-purpose", "auto");
  EXPECT_THAT(text(), StartsWith("wrong  EKS Auto Mode and home/one both move the pods of 1 node"));
  install(config::RebalancingMode::kEnabled, "karpenter.sh/nodepool=own");
  EXPECT_THAT(text(), StartsWith("note   EKS Auto Mode manages 2 nodes;"));
  install(config::RebalancingMode::kDryRun);
  EXPECT_THAT(text(), StartsWith("note "));
  EXPECT_THAT(textOfFiles(), HasSubstr("EKS Auto Mode"));
}

TEST_F(CheckProvidersTest, GkesSchedulerNameCountsAsTheDefaultScheduler) {
  snapshot_.objects.put(makeNode("n").build());
  snapshot_.objects.put(makePod("a").scheduler("default-scheduler").node("n").build());
  snapshot_.objects.put(makePod("b").scheduler(kNameOnGke).node("n").build());
  EXPECT_THAT(textOfFiles(), StartsWith("good "));
  snapshot_.objects.put(makePod("c").node("n").build());
  EXPECT_THAT(textOfFiles(), HasSubstr("schedulers (default-scheduler, stowage-scheduler)"));
}

TEST_F(CheckProvidersTest, GkesSchedulerNameIsReportedAsUnknownOutsideGke) {
  snapshot_.objects.put(makePod("new").scheduler(kNameOnGke).build());
  EXPECT_THAT(textOfFiles(), HasSubstr("none of that name has ever reported"));
  snapshot_.objects.put(makeNode("n").label("cloud.google.com/gke-nodepool", "p").build());
  EXPECT_THAT(textOfFiles(), StartsWith("good "));
}

TEST_F(CheckProvidersTest, AutopilotGetsANoteAndNoCommandThatInstallsStowage) {
  const auto add = [&](const char* name) {
    snapshot_.objects.put(makeNode(name).label("cloud.google.com/gke-nodepool", "pool-1").build());
  };
  add("gk3-shop-pool-1-5d8f9c7b-x2k4");
  EXPECT_THAT(textOfFiles(), StartsWith("note   GKE Autopilot manages 1 node."));
  EXPECT_TRUE(adviseSetup(input_, snapshot_).empty());
  add("gke-shop-pool-1-5d8f9c7b-b7q1");
  EXPECT_THAT(text(), StartsWith("note   GKE Autopilot manages 1 node."));
  EXPECT_FALSE(adviseSetup(input_, snapshot_).empty());
}

}  // namespace
}  // namespace stowage::check
