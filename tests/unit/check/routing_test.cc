// Tests what `kubectl stowage check` reports about routing, in which an admission policy sets the
// schedulerName of new pods to Stowage.
#include <gmock/gmock.h>

#include "check/check.h"
#include "check/rules.h"
#include "testing/builders/pod_builder.h"

namespace stowage::check {
namespace {

using ::testing::HasSubstr;
using testing::makePod;
using ::testing::Not;

class CheckRoutingTest : public ::testing::Test {
 protected:
  CheckRoutingTest() { input_.programs = {{"scheduler", "home", "one", "", "", 2, 2, nullptr}}; }

  void label(std::string_view name, const std::string& value = "true") {
    auto ns = std::make_shared<kubeapi::Namespace>();
    ns->meta.name = name;
    ns->meta.labels = testing::labels({{"stowage.dev/schedule", value}});
    snapshot_.objects.put(kubeapi::NamespacePtr(ns));
  }
  std::string text() {
    input_.routing = routing_;
    std::vector<CheckFinding> findings;
    checkRouting(input_, snapshot_, findings);
    return checkText(findings);
  }

  RoutingState routing_{true, {{"one.home", "stowage-scheduler", {"kube-system", "home"}}}};
  CheckInput input_;
  snapshot::Snapshot snapshot_;
};

TEST_F(CheckRoutingTest, CountsThePodsOfRoutedNamespaces) {
  label("shop");
  snapshot_.objects.put(makePod("new").ns("shop").build());
  snapshot_.objects.put(makePod("old").ns("shop").scheduler("default-scheduler").build());
  snapshot_.objects.put(makePod("elsewhere").build());
  EXPECT_EQ(text(),
            "good   new pods in shop go to stowage-scheduler, which has 1 of the 2 pods there\n");
}

TEST_F(CheckRoutingTest, APolicyForAllNamespacesNeedsNoLabel) {
  routing_.policies[0].all_namespaces = true;
  label("off", "false");
  for (const char* name : {"shop", "home", "calico-system"}) {
    auto ns = std::make_shared<kubeapi::Namespace>();
    ns->meta.name = name;
    snapshot_.objects.put(kubeapi::NamespacePtr(ns));
  }
  EXPECT_THAT(text(), HasSubstr("new pods in shop go to"));
  routing_.policies.push_back(routing_.policies[0]);
  EXPECT_THAT(text(), HasSubstr("several releases route the pods in shop\n"));
}

TEST_F(CheckRoutingTest, SaysWhyNothingIsRouted) {
  label("lab", "yes");
  label("off", "false");
  label("kube-system");
  EXPECT_THAT(text(), HasSubstr("neither true nor false in lab\n"));
  EXPECT_THAT(text(), HasSubstr("no effect in kube-system: the policy excludes"));
  EXPECT_THAT(text(), HasSubstr("no namespace uses it"));
  input_.programs[0].ready = 0;
  EXPECT_THAT(text(), HasSubstr("new pods go to default-scheduler until"));
  routing_.policies[0].lacks_binding = true;
  EXPECT_THAT(text(), HasSubstr("wrong  the policy one.home routes no pod"));
  routing_.policies.clear();
  EXPECT_THAT(text(), HasSubstr("no effect in kube-system: routing is off"));
  routing_.served = false;
  EXPECT_THAT(text(), HasSubstr("does not serve MutatingAdmissionPolicy"));
}

TEST_F(CheckRoutingTest, ReportsThatRoutingIsOffOnlyIfStowageIsInstalled) {
  routing_.policies.clear();
  EXPECT_THAT(text(), HasSubstr("note   routing is off"));
  input_.programs.clear();
  EXPECT_EQ(text(), "");
}

TEST_F(CheckRoutingTest, TwoHelmReleasesMustNotRouteTheSameNamespace) {
  label("shop");
  label("lab");
  routing_.policies.push_back({"two.home", "stowage-batch", {"lab"}});
  EXPECT_THAT(text(), HasSubstr("wrong  several releases route the pods in shop\n"));
}

TEST_F(CheckRoutingTest, FindsRoutedPodsWhoseSchedulerIsGone) {
  snapshot_.objects.put(makePod("left").annotation("stowage.dev/routed", "true").build());
  snapshot_.objects.put(makePod("runs").annotation("stowage.dev/routed", "true").node("n").build());
  const auto left = HasSubstr("wait for stowage-scheduler, which does not run: default/left\n");
  EXPECT_THAT(text(), Not(left));
  input_.programs[0].name = "of-another-release";
  EXPECT_THAT(text(), left);
  routing_.policies.clear();
  EXPECT_THAT(text(), Not(left)) << "it may be the pod's scheduler";
  input_.programs.clear();
  EXPECT_THAT(text(), left);
}

TEST_F(CheckRoutingTest, ReportsNoProblemBasedOnUnreadableObjects) {
  snapshot_.objects.put(makePod("waits").annotation("stowage.dev/routed", "true").build());
  input_.programs.clear();
  input_.programs_unread = true;
  EXPECT_EQ(text(),
            "note   routing to stowage-scheduler is on; the namespaces could not be read\n");
}

TEST_F(CheckRoutingTest, WarnsOfRoutedNamespacesThatStowageNeedsToStart) {
  input_.pod_webhook_namespaces = {"guard", "home"};
  label("guard");
  label("home");
  EXPECT_THAT(text(), HasSubstr("label namespace guard stowage.dev/schedule=false --overwrite"));
  label("guard", "false");
  EXPECT_THAT(text(), Not(HasSubstr("guard")));
}

}  // namespace
}  // namespace stowage::check
