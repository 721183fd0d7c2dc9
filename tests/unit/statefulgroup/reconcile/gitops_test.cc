// Checks the statements of docs/guides/gitops.md. The tests run that page's Argo CD health script
// on groups that the operator has reconciled. They use Lua 5.1, as Argo CD does.
#include <gmock/gmock.h>

#include <fstream>

#include "testing/paths/checkout.h"
#include "testing/process/child_process.h"
#include "testing/statefulgroup/group_harness.h"
#include "testing/statefulgroup/simulated_objects.h"

namespace stowage::testing {
namespace {

using statefulgroup::Resource;
using ::testing::IsEmpty;
using ::testing::SizeIs;

std::string asLua(const Json& value) {
  if (value.is_null()) return "nil";
  if (value.is_string()) return "[==[" + value.get<std::string>() + "]==]";
  if (!value.is_structured()) return value.dump();
  std::string table = "{";
  for (const auto& entry : value.items())
    table += (value.is_object() ? "[\"" + entry.key() + "\"]=" : "") + asLua(entry.value()) + ",";
  return table + "}";
}

std::string healthScript() {
  std::ifstream file(sourcePath("docs/guides/gitops.md"));
  const std::string page{std::istreambuf_iterator<char>(file), {}};
  const std::string key = "resource.customizations.health.stowage.dev_StatefulGroup: |\n";
  const std::size_t begin = page.find(key) + key.size();
  return page.substr(begin, page.find("```", begin) - begin);
}

class GitOpsTools : public GroupTest {
 protected:
  // Runs the script without Lua's string library, which Argo CD does not provide.
  std::string health() {
    const CommandResult result = runCommand(
        {"lua5.1", "-"},
        "obj = " + asLua(*cluster.find(Resource::kGroups, "db")) +
            "\nstring = nil\nlocal function judge()\n" + healthScript() +
            "end\nlocal hs = judge()\nassert(type(hs.message) == 'string')\nio.write(hs.status)");
    return result.output;
  }
  static Json claimsWith(const Json& labels, const Json& annotations) {
    Json more = withClaims();
    more["volumeClaimTemplates"][0]["metadata"] = {{"labels", labels},
                                                   {"annotations", annotations}};
    return more;
  }
  Json claimMetadata() { return (*cluster.find(Resource::kClaims, "data-db-0-1"))["metadata"]; }
};

TEST_F(GitOpsTools, AGroupIsHealthyOnceTheOperatorHasReachedItsSpec) {
  cluster.putGroup("db", groupSpec(1, 3));
  EXPECT_EQ(health(), "Progressing");
  for (int i = 0; i < 4; ++i) pass();
  EXPECT_EQ(health(), "Progressing");
  settle();
  EXPECT_EQ(health(), "Healthy");
  EXPECT_EQ(condition("Stalled"), "False/NotStalled");
  cluster.putGroup("db", groupSpec(1, 5));
  EXPECT_EQ(health(), "Progressing");
  put(1, 3, {{"managementPolicy", "Paused"}});
  EXPECT_EQ(health(), "Suspended");
  put(1, 3, {{"runPolicy", "Hibernated"}});
  EXPECT_EQ(health(), "Suspended");
}

TEST_F(GitOpsTools, AHaltedRolloutIsStalledUntilItIsFixed) {
  put(1, 3);
  bad_images = {"example.test/db:bad"};
  Json broken = withImage("example.test/db:bad");
  put(1, 3, broken);
  EXPECT_EQ(health(), "Progressing");
  clock.advance(std::chrono::seconds(601));
  settle();
  EXPECT_EQ(condition("Stalled"), "True/ProgressDeadlineExceeded");
  EXPECT_EQ(health(), "Degraded");
  broken["updateStrategy"]["rollingUpdate"]["onFailure"] = "Rollback";
  put(1, 3, broken);
  EXPECT_EQ(condition("Stalled"), "True/RolledBack");
  put(1, 3, withImage("example.test/db:2"));
  EXPECT_EQ(condition("Stalled"), "False/NotStalled");
  EXPECT_EQ(health(), "Healthy");
}

TEST_F(GitOpsTools, ARefusedTemplateAndALastingFailureAreDegraded) {
  put(1, 3);
  cluster.trial = failedWith(base::Code::kInvalidArgument, "no such port");
  put(1, 3, withImage("example.test/db:2"));
  EXPECT_EQ(condition("Stalled"), "True/TemplateInvalid");
  EXPECT_EQ(health(), "Degraded");
  unready = {"db-0-1"};
  put(1, 3);
  clock.advance(std::chrono::seconds(601));
  settle();
  EXPECT_EQ(condition("Stalled"), "False/NotStalled");
  EXPECT_EQ(health(), "Degraded");
}

TEST_F(GitOpsTools, OnlyALaterRestartTimeRestartsPods) {
  Json more = withImage("example.test/db:1");
  put(1, 3, more);
  more["restartTime"] = "2026-05-02T00:00:00Z";
  hanging = {"db-0-2"};
  put(1, 3, more);
  hanging.clear();
  more.erase("restartTime");
  put(1, 3, more);
  EXPECT_THAT(takeRemovals(), SizeIs(3));
  more["restartTime"] = "2026-05-01T00:00:00Z";
  put(1, 3, more);
  put(1, 3, withImage("example.test/db:2", "InPlaceIfPossible"));
  EXPECT_THAT(takeRemovals(), IsEmpty());
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(GitOpsTools, AChecksumAnnotationRestartsPodsOnlyIfAContainerReadsIt) {
  Json more = withImage("example.test/db:1", "InPlaceIfPossible");
  const auto putChecksum = [&](const char* checksum) {
    more["template"]["metadata"]["annotations"]["checksum/config"] = checksum;
    put(1, 3, more);
    return takeRemovals();
  };
  putChecksum("a");
  EXPECT_THAT(putChecksum("b"), IsEmpty());
  more["template"]["spec"]["containers"][0]["env"] = Json::parse(
      R"([{"name": "SUM", "valueFrom": {"fieldRef": {"fieldPath": "metadata.annotations['checksum/config']"}}}])");
  putChecksum("b");
  EXPECT_THAT(putChecksum("c"), SizeIs(3));
}

TEST_F(GitOpsTools, ClaimsFollowTheLabelsAndAnnotationsOfTheirTemplate) {
  put(1, 3, withClaims());
  put(1, 3, claimsWith({{"tier", "gold"}}, {{"backup", "daily"}}));
  EXPECT_EQ(claimMetadata()["labels"]["tier"], "gold");
  EXPECT_EQ(claimMetadata()["annotations"]["backup"], "daily");
  put(1, 3, claimsWith({{"tier", "tin"}}, Json::object()));
  EXPECT_EQ(claimMetadata()["labels"]["tier"], "tin");
  EXPECT_FALSE(claimMetadata()["annotations"].contains("backup"));
  EXPECT_EQ(status()["volumeClaims"][0]["updated"], 3);
  EXPECT_THAT(takeRemovals(), IsEmpty());
}

}  // namespace
}  // namespace stowage::testing
