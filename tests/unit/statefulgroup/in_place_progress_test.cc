#include "statefulgroup/plan/in_place_progress.h"

#include <gmock/gmock.h>

#include "base/text.h"
#include "kubeapi/decode.h"

namespace stowage::statefulgroup {
namespace {

using kubeapi::MemberPod;
using ::testing::HasSubstr;
using Kind = InPlaceProgress::Kind;
using std::chrono::seconds;

const base::WallTime kNow = *base::parseTime("2026-01-02T00:01:00Z");

MemberPod pod(const std::string& statuses, const std::string& more = "",
              const std::string& resources = R"({"requests":{"cpu":"1","memory":"1Gi"}})") {
  kubeapi::Decoder<MemberPod> decoder;
  const auto decoded = decoder.object(
      R"({"metadata":{"name":"db-0-0","generation":3},"spec":{"containers":[{"name":"c","resources":)" +
      resources + R"(}]},"status":{"phase":"Running","containerStatuses":[)" + statuses + "]" +
      more + "}}");
  EXPECT_TRUE(decoded.has_value()) << decoded.error().toString();
  return **decoded;
}

Operation operation(OperationKind kind, std::vector<ContainerMark> was = {}) {
  return {"id", kind, "db-r", kNow - seconds(30), std::move(was)};
}

InPlaceProgress imageChange(const std::string& status, int min_ready = 0,
                            const std::string& more = "") {
  return inPlaceProgressOf(pod(status, more),
                           operation(OperationKind::kInPlace, {{"c", "c1", "i1", 2}}), min_ready,
                           kNow);
}

InPlaceProgress resize(const std::string& status, const std::string& more = "") {
  return inPlaceProgressOf(pod(status, more), operation(OperationKind::kResize), 0, kNow);
}

std::string condition(const char* type, const char* reason) {
  return std::string(R"(,"conditions":[{"type":")") + type + R"(","status":"True","reason":")" +
         reason + R"(","message":"says the node"}])";
}

TEST(InPlaceProgress, AContainerHasRestartedWhenItsIdChanges) {
  const auto kind = [](const char* status) { return imageChange(status).kind; };
  const char* same = R"({"name":"c","containerID":"c1","imageID":"i1","restartCount":2})";
  EXPECT_EQ(kind(same), Kind::kRestarting);
  EXPECT_THAT(imageChange(same).what, HasSubstr("container c has not been restarted"));
  EXPECT_EQ(kind(R"({"name":"c","containerID":"c2","imageID":"i2","restartCount":3})"),
            Kind::kSettled);
  // A restart also counts if the image ID stays the same, or if the node has reset the restart
  // count.
  EXPECT_EQ(kind(R"({"name":"c","containerID":"c2","imageID":"i1","restartCount":2})"),
            Kind::kSettled);
  EXPECT_EQ(kind(R"({"name":"c","containerID":"c1","imageID":"i1","restartCount":3})"),
            Kind::kSettled);
  // The status does not list the container.
  EXPECT_EQ(kind(R"({"name":"other","containerID":"c2"})"), Kind::kRestarting);
  // The container is a sidecar.
  EXPECT_EQ(
      imageChange("", 0, R"(,"initContainerStatuses":[{"name":"c","containerID":"c9"}])").kind,
      Kind::kSettled);
}

// The image was changed and changed back before the kubelet noticed, so the container never
// restarts.
TEST(InPlaceProgress, AContainerThatAlreadyHasItsImageIsNotRestarted) {
  const auto changedBack = [](const char* made_of, const char* more) {
    return inPlaceProgressOf(
               pod(R"({"name":"c","containerID":"c1","imageID":"i1","restartCount":2})", more,
                   R"({},"image":"db:1")"),
               operation(OperationKind::kInPlace, {{"c", "c1", "i1", 2, made_of}}), 0, kNow)
        .kind;
  };
  EXPECT_EQ(changedBack("db:1", R"(,"observedGeneration":3)"), Kind::kSettled);
  EXPECT_EQ(changedBack("db:1", ""), Kind::kSettled);
  EXPECT_EQ(changedBack("db:2", R"(,"observedGeneration":3)"), Kind::kRestarting);
  // The kubelet may still be applying the previous change, which restarts the container.
  EXPECT_EQ(changedBack("db:1", R"(,"observedGeneration":2)"), Kind::kRestarting);
}

// A pod without a readiness probe may stay Ready during the restart, so the transition time of its
// Ready condition cannot be used.
TEST(InPlaceProgress, MinReadySecondsCountFromTheRestart) {
  const char* restarted =
      R"({"name":"c","containerID":"c2","state":{"running":{"startedAt":"2026-01-02T00:00:55Z"}}})";
  EXPECT_EQ(imageChange(restarted, 5).kind, Kind::kSettled);
  const InPlaceProgress early = imageChange(restarted, 8);
  EXPECT_EQ(early.kind, Kind::kRestarting);
  EXPECT_EQ(early.requeue_after, base::Duration(seconds(3)));
}

// Until the kubelet has observed the new generation, a new container ID may come from a crash and
// not from the update.
TEST(InPlaceProgress, AChangeThatTheNodeHasNotSeenIsNotComplete) {
  const char* another = R"({"name":"c","containerID":"c2"})";
  EXPECT_EQ(imageChange(another, 0, R"(,"observedGeneration":2)").kind, Kind::kResizing);
  EXPECT_EQ(imageChange(another, 0, R"(,"observedGeneration":3)").kind, Kind::kSettled);
}

TEST(InPlaceProgress, AResizeIsCompleteWhenTheNodeReportsIt) {
  const char* old = R"({"name":"c","resources":{"requests":{"cpu":"500m","memory":"1Gi"}}})";
  const char* done = R"({"name":"c","resources":{"requests":{"cpu":"1000m","memory":"1024Mi"}}})";
  EXPECT_EQ(resize(old).kind, Kind::kResizing);
  EXPECT_EQ(resize(done).kind, Kind::kSettled);
  // The node does not report the container's resources.
  EXPECT_EQ(resize(R"({"name":"c"})").kind, Kind::kSettled);
  EXPECT_EQ(resize(done, condition("PodResizeInProgress", "Error")).kind, Kind::kResizing);
  EXPECT_EQ(resize(old, condition("PodResizePending", "Deferred")).kind, Kind::kDeferred);
  const InPlaceProgress never = resize(old, condition("PodResizePending", "Infeasible"));
  EXPECT_EQ(never.kind, Kind::kInfeasible);
  EXPECT_THAT(never.what, HasSubstr("says the node"));
}

TEST(InPlaceProgress, OperationsThatAreNotInPlaceCountAsSettled) {
  EXPECT_EQ(
      inPlaceProgressOf(pod(""), operation(OperationKind::kUpdate, {{"c", "c1", "", 0}}), 0, kNow)
          .kind,
      Kind::kSettled);
}

}  // namespace
}  // namespace stowage::statefulgroup
