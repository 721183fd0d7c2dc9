// A pod is updated in place only if the result equals what admission webhooks would produce for a
// new pod.
#include <gmock/gmock.h>

#include "testing/statefulgroup/group_harness.h"
#include "testing/statefulgroup/simulated_objects.h"

namespace stowage::testing {
namespace {

using statefulgroup::Resource;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::SizeIs;

class AdmittedUpdates : public GroupTest {
 protected:
  static Json inPlace(const std::string& image = "example.test/db:1") {
    return withImage(image, "InPlaceIfPossible");
  }
  static Json inMesh(Json more = inPlace()) {
    more["template"]["metadata"]["labels"]["mesh"] = "on";
    return more;
  }
  static void injectProxy(Json& pod) {
    if (pod["metadata"]["labels"].contains("mesh"))
      pod["spec"]["containers"].push_back({{"name", "proxy"}, {"image", "example.test/proxy:1"}});
  }
  Json containersOf(const std::string& pod) {
    return (*cluster.find(Resource::kPods, pod))["spec"]["containers"];
  }
};

TEST_F(AdmittedUpdates, ALabelThatInjectsAProxyRecreatesPodsWithTheLeaderLast) {
  cluster.injection = injectProxy;
  putWithRoles({"follower", "follower", "leader"}, inPlace());
  put(1, 3, inMesh());
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-1", "db-0-0", "db-0-2"));
  EXPECT_THAT(containersOf("db-0-0"), SizeIs(2));
  EXPECT_THAT(events.lines, Contains(HasSubstr("NotUpdatedInPlace")).Times(1));
}

TEST_F(AdmittedUpdates, AnImageThatAdmissionRewritesRecreatesPods) {
  cluster.injection = [](Json& pod) {
    pod["spec"]["containers"][0]["image"] =
        "mirror.test/" + textAt(pod, "/spec/containers/0/image");
  };
  put(1, 3, inPlace());
  put(1, 3, inPlace("example.test/db:2"));
  EXPECT_EQ(containersOf("db-0-1")[0]["image"], "mirror.test/example.test/db:2");
  // The pods are also recreated if a quota rejects the dry run.
  cluster.trial = failedWith(base::Code::kForbidden, "exceeded quota: all");
  put(1, 3, inPlace("example.test/db:3"));
  EXPECT_EQ(containersOf("db-0-1")[0]["image"], "mirror.test/example.test/db:3");
}

TEST_F(AdmittedUpdates, ConstantOrRandomAdditionsByAdmissionStillAllowInPlaceUpdates) {
  cluster.injection = [calls = 0](Json& pod) mutable {
    injectProxy(pod);
    const std::string random = std::to_string(++calls);
    pod["spec"]["volumes"].push_back({{"name", "token-" + random}});
    pod["metadata"]["annotations"]["example.test/" + random] = "x";
  };
  put(1, 3, inMesh());
  Json next = inMesh(inPlace("example.test/db:2"));
  next["template"]["metadata"]["annotations"]["note"] = "new";
  put(1, 3, next);
  EXPECT_THAT(takeRemovals(), IsEmpty());
  EXPECT_THAT(takeChanges(), SizeIs(3));
}

TEST_F(AdmittedUpdates, PodsOlderThanAnInjectorAreNotUpdatedInPlace) {
  put(1, 3, inMesh());
  cluster.injection = injectProxy;
  settle();
  EXPECT_THAT(takeRemovals(), IsEmpty());
  put(1, 3, inMesh(inPlace("example.test/db:2")));
  EXPECT_THAT(takeRemovals(), SizeIs(3));
}

TEST_F(AdmittedUpdates, WithInPlaceOnlyTheUpdateWaits) {
  cluster.injection = injectProxy;
  put(1, 3, withImage("example.test/db:1", "InPlaceOnly"));
  put(1, 3, inMesh(withImage("example.test/db:1", "InPlaceOnly")));
  EXPECT_THAT(reason(), HasSubstr("needs a new pod"));
  EXPECT_EQ(condition("Ready"), "False/Progressing");
}

TEST_F(AdmittedUpdates, PodLevelLimitsOfTheOldPodCountAsFreedQuota) {
  Json more = withImage("example.test/db:1");
  more["template"]["spec"]["resources"]["limits"]["cpu"] = "2";
  put(1, 3, more);
  cluster.trial = failedWith(
      base::Code::kForbidden,
      "exceeded quota: q, requested: limits.cpu=3, used: limits.cpu=6, limited: limits.cpu=6");
  more["template"]["spec"]["resources"]["limits"]["cpu"] = "3";
  put(1, 3, more);
  EXPECT_EQ(condition("Progressing"), "False/RecreationBlocked");
  cluster.trial->message =
      "exceeded quota: q, requested: limits.cpu=2, used: limits.cpu=6, limited: limits.cpu=6";
  more["template"]["spec"]["resources"]["limits"]["cpu"] = "2";
  more["template"]["spec"]["containers"][0]["image"] = "example.test/db:2";
  put(1, 3, more);
  EXPECT_THAT(takeRemovals(), SizeIs(3));
}

}  // namespace
}  // namespace stowage::testing
