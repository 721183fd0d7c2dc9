// Tests an API server that refuses changes to running pods. If an admission policy that is newer
// than the pod refuses them, the member is still updated. If a quota refuses them, the member keeps
// its pod.
#include <gmock/gmock.h>

#include "unit/statefulgroup/reconcile/hooks_fixture.h"

namespace stowage::testing {
namespace {

using statefulgroup::Resource;
using std::chrono::seconds;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::SizeIs;

class RefusedWrites : public MemberHooksTest {
 protected:
  static Json labelled(const char* policy) {
    Json more = withImage("example.test/db:2", policy);
    more["template"]["metadata"]["labels"]["team"] = "a";
    return more;
  }
  void demandTheLabel() {
    cluster.policy = [](const Json& pod) {
      return textAt(pod, "/metadata/labels/team").empty() ? std::string("pods need label team")
                                                          : std::string();
    };
  }
  // Rejects every update of a pod. This happens when a webhook adds an environment variable on
  // every write, because `env` is immutable.
  void refuseEveryChange() {
    cluster.policy = [](const Json& pod) {
      return pod["metadata"].contains("uid")
                 ? std::string("pod updates may not change other fields")
                 : std::string();
    };
  }
  std::string imageOf(const std::string& pod) {
    return (*cluster.find(Resource::kPods, pod))["spec"]["containers"][0]["image"];
  }
};

TEST_F(RefusedWrites, AnUpdateAddsTheLabelThatANewerPolicyRequires) {
  for (const char* policy : {"Recreate", "InPlaceIfPossible"}) {
    cluster.policy = nullptr;
    put(1, 3, withImage("example.test/db:1", policy));
    takeRemovals();
    demandTheLabel();
    put(1, 3, labelled(policy));
    EXPECT_EQ(condition("Ready"), "True/AllReady") << policy << reason();
    for (const std::string& pod : pods()) EXPECT_EQ(imageOf(pod), "example.test/db:2") << policy;
    EXPECT_THAT(takeRemovals(), SizeIs(std::string(policy) == "Recreate" ? 3 : 0));
  }
}

TEST_F(RefusedWrites, ImmutablePodsAreRecreated) {
  for (const char* policy : {"Recreate", "InPlaceIfPossible"}) {
    cluster.policy = nullptr;
    put(1, 3, withImage("example.test/db:1", policy));
    takeRemovals();
    refuseEveryChange();
    put(1, 3, withImage("example.test/db:2", policy));
    EXPECT_EQ(condition("Ready"), "True/AllReady") << policy << reason();
    EXPECT_THAT(takeRemovals(), ElementsAre("db-0-2", "db-0-1", "db-0-0")) << policy;
  }
}

TEST_F(RefusedWrites, TheOperationAnnotationIsWrittenTogetherWithTheRequiredLabel) {
  put(1, 3, hook(withImage("example.test/db:1"), "healthGates", "HTTP"));
  hooks.asked.clear();
  demandTheLabel();
  put(1, 3, hook(labelled("Recreate"), "healthGates", "HTTP"));
  EXPECT_EQ(condition("Ready"), "True/AllReady") << reason();
  EXPECT_THAT(hooks.asked, Contains("pre-disruption db-0-2"));
}

TEST_F(RefusedWrites, WithoutTheOperationAnnotationNoAgentIsAskedAndNoPodIsDeleted) {
  put(1, 3, hook(withImage("example.test/db:1"), "healthGates", "HTTP"));
  hooks.asked.clear();
  takeRemovals();
  refuseEveryChange();
  put(1, 3, hook(withImage("example.test/db:2"), "healthGates", "HTTP"));
  EXPECT_THAT(takeRemovals(), IsEmpty());
  EXPECT_THAT(hooks.asked, IsEmpty());
  EXPECT_THAT(reason(), HasSubstr("pod db-0-2 cannot be changed"));
  EXPECT_THAT(reason(), HasSubstr("may not change other fields"));
}

// The quota would also reject a new pod.
TEST_F(RefusedWrites, AMemberWhoseResizeExceedsTheQuotaKeepsItsPod) {
  const auto withCpu = [](const char* cpu) {
    Json more = withImage("example.test/db:1", "InPlaceIfPossible");
    more["template"]["spec"]["containers"][0]["resources"] = {{"requests", {{"cpu", cpu}}}};
    return more;
  };
  put(1, 3, withCpu("1"));
  takeRemovals();
  const std::string before = uidOf("db-0-2");
  cluster.admission = [](const Json& pod) {
    const bool more = pod["metadata"].contains("uid") &&
                      pod["spec"]["containers"][0]["resources"]["requests"]["cpu"] == "2";
    return more ? std::string(
                      "pods \"x\" is forbidden: exceeded quota: few, requested: "
                      "requests.cpu=1, used: requests.cpu=3, limited: requests.cpu=3")
                : std::string();
  };
  put(1, 3, withCpu("2"));
  clock.advance(seconds(31));
  settle();
  EXPECT_THAT(takeRemovals(), IsEmpty());
  EXPECT_THAT(pods(), SizeIs(3));
  EXPECT_THAT(reason(), HasSubstr("exceeded quota: few"));
  cluster.admission = nullptr;
  clock.advance(seconds(31));
  settle();
  EXPECT_EQ(condition("Ready"), "True/AllReady") << reason();
  EXPECT_EQ(uidOf("db-0-2"), before);
  EXPECT_THAT(takeRemovals(), IsEmpty());
}

}  // namespace
}  // namespace stowage::testing
