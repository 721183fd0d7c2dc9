// Tests what `check` reports about the eviction webhook, which holds (temporarily refuses) the
// eviction of a single replica until its replacement is ready.
#include "input/read_cluster.h"
#include "unit/check/check_harness.h"

namespace stowage::check {

namespace {

TEST_F(CheckTest, AMistakeInTheSetupReplacesTheReportOfAFailedProbe) {
  input_.programs[0].serves_webhook = true;
  input_.webhook_probe = WebhookProbe{WebhookProbe::Result::kFails, "no answer"};
  EXPECT_THAT(run().front().text, HasSubstr("the eviction webhook fails: no answer"));
  input_.webhooks.emplace();
  EXPECT_THAT(run().front().text, HasSubstr("has no ValidatingWebhookConfiguration"));
  EXPECT_THAT(checkText(run()), ::testing::Not(HasSubstr("no answer")));
}

TEST_F(CheckTest, NamesTheSingleReplicasThatAWorkingWebhookCannotHold) {
  input::ClusterReader reader(objects_);
  reader.readControllers(snapshot_.controllers);
  const auto add = [&](const std::string& yaml) {
    ASSERT_TRUE(reader.readText(yaml, "test").ok());
  };
  const auto add_pod = [&](const std::string& name, const std::string& kind,
                           const std::string& owner) {
    add("{kind: Pod, spec: {containers: [{name: c}]}, metadata: {namespace: shop, name: " + name +
        ", labels: {pod-template-hash: h}, ownerReferences: [{apiVersion: apps/v1, kind: " + kind +
        ", controller: true, name: " + owner + ", uid: " + owner + "}]}}");
  };
  add("{kind: Namespace, metadata: {name: shop}}");
  add("{apiVersion: apps/v1, kind: Deployment, metadata: {namespace: shop, name: web}, spec: {}}");
  add("{apiVersion: apps/v1, kind: Deployment, metadata: {namespace: shop, name: dns}, spec: "
      "{strategy: {type: Recreate}}}");
  add_pod("web-1", "ReplicaSet", "web-h");
  InstalledProgram& scheduler = input_.programs[0];
  scheduler.serves_webhook = scheduler.all_namespaces = scheduler.start_first.enabled = true;
  input_.webhook_probe = WebhookProbe{WebhookProbe::Result::kWorks};
  const auto has_note = ::testing::Contains(HasSubstr("cannot hold them"));
  EXPECT_THAT(textsOf(run()), ::testing::Not(has_note));

  add_pod("dns-1", "ReplicaSet", "dns-h");
  add_pod("db-0", "StatefulSet", "db");
  add_pod("cache-0", "StatefulSet", "cache");
  add_pod("cache-1", "StatefulSet", "cache");  // It shares its node with cache-0.
  EXPECT_THAT(textsOf(run()), ::testing::Contains(::testing::EndsWith(
                                  "hold them: shop/cache-0 (NoDeployment), shop/db-0 "
                                  "(NoDeployment), shop/dns-1 (NoSurge)")));

  input_.webhook_probe->result = WebhookProbe::Result::kFails;
  EXPECT_THAT(textsOf(run()), ::testing::Not(has_note));
}

}  // namespace

}  // namespace stowage::check
