// Tests what `check` reports about released pods. Stowage releases a pod by detaching it from its
// ReplicaSet, which then creates a replacement. Giving the pod back undoes that.
#include "base/text.h"
#include "snapshot/released_pods.h"
#include "unit/check/check_harness.h"

namespace stowage::check {
namespace {

TEST_F(CheckTest, AReleasedPodFailsTheCheckOnlyIfNoSchedulerCanGiveItBack) {
  testing::PodBuilder pod = makePod("web").node("n1");
  const std::string now = base::formatTime(kNow);
  const std::string uid = pod.build()->meta.uid.str();
  pod.edit().meta.annotations.set(
      snapshot::kReleased, R"({"uid":")" + uid + R"(","hash":"h","replicaSet":"web-h","since":")" +
                               now + R"(","until":")" + now + R"("})");
  objects_.put(pod.build());
  EXPECT_THAT(checkText(run()), HasSubstr("note   1 released pod"));
  input_.programs[0].may_patch_pods = false;
  EXPECT_TRUE(anyWrong(run()));
  EXPECT_EQ(run().front().next, "kubectl stowage give-back -A");
}

}  // namespace
}  // namespace stowage::check
