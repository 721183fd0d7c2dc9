// When the operator recreates a member of a StatefulGroup, the scheduler reserves the old pod's
// capacity for the replacement, for a limited time.
#include "scheduling/queue/restart_reservations.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "kubeapi/decode.h"
#include "statefulgroup/labels.h"
#include "statefulgroup/plan/operation.h"
#include "statefulgroup/render/owned_meta.h"
#include "testing/scheduling/scheduler_harness.h"

namespace stowage::testing {
namespace {

using namespace std::chrono_literals;
using kubeapi::PodPtr;
using kubeapi::group::isBeingRecreated;
using scheduling::RestartReservations;
using statefulgroup::OperationKind;

constexpr const char* kUpdate = R"({"id":"u/Update/r2","kind":"Update","revision":"r2"})";

PodPtr member(const std::string& name, const std::string& uid, const char* node = "",
              const char* record = kUpdate) {
  PodBuilder builder = makePod(name);
  builder.uid(uid).cpu("3").owner("StatefulGroup", "db");
  if (record != nullptr) builder.annotation("stowage.dev/operation", record);
  if (node[0] != '\0') builder.node(node);
  kubeapi::Pod pod = *builder.build();
  pod.meta.owners[0].api_version = "stowage.dev/v1alpha1";
  return std::make_shared<const kubeapi::Pod>(std::move(pod));
}

// Returns a member that is annotated by the operator's own code. The scheduler has its own copy of
// the annotation names, and this pod lets a test check that the two copies agree.
PodPtr markedByTheOperator(OperationKind kind, bool replaced = false) {
  using namespace statefulgroup;
  Operation operation = newOperation("u", kind, "r2", base::WallTime(1h));
  operation.was = {{.name = "c", .id = "i", .image_id = "j"}};
  operation.down_before = true;
  Json meta = {{"name", "db-0-1"}, {"namespace", "default"}, {"uid", "u"}};
  meta["ownerReferences"].push_back(ownerReference({}, Ownership::kController));
  meta["annotations"][std::string(kOperationAnnotation)] = encodeOperation(operation);
  if (replaced) meta["annotations"][std::string(kReplaceAnnotation)] = "please";
  return kubeapi::Decoder<kubeapi::Pod>().object(Json{{"metadata", meta}}.dump()).value();
}

class KeptRoomTest : public ::testing::Test {
 protected:
  KeptRoomTest() { h.add(makeNode("n").cpu("4").memory("8Gi")); }
  // Deletes a running member while another pod is waiting for the member's capacity.
  void restart(const PodPtr& pod) {
    h.add(pod);
    h.add(makePod("rival").cpu("2"));
    h.settle();
    ASSERT_EQ(h.boundTo("rival"), "");
    h.remove(pod);
    h.advance(10s);
    h.settle();
  }

  SchedulerHarness h;
};

// Without a reservation, a pending pod could take the capacity before the replacement is created.
TEST_F(KeptRoomTest, NoOtherPodTakesTheCapacityBeforeTheReplacement) {
  restart(member("db-0-1", "u1", "n"));
  EXPECT_EQ(h.boundTo("rival"), "");
  h.add(member("db-0-1", "u2", "", nullptr));
  h.settle();
  EXPECT_EQ(h.boundTo("db-0-1"), "n");
  h.confirmAll();
  EXPECT_EQ(h.scheduler->podCount(), 1U);
}

TEST_F(KeptRoomTest, TheCapacityIsFreedIfTheReplacementGoesElsewhere) {
  restart(member("db-0-1", "u1", "n"));
  h.add(makeNode("m").cpu("8").memory("8Gi").label("to", "be"));
  PodBuilder next = makePod("db-0-1");
  h.add(next.uid("u2").cpu("3").nodeSelector("to", "be"));
  h.settle();
  h.confirmAll();
  EXPECT_EQ(h.boundTo("db-0-1"), "m");
  h.advance(1s);
  h.settle();
  EXPECT_NE(h.boundTo("rival"), "");
}

TEST_F(KeptRoomTest, TheReservationExpires) {
  restart(member("db-0-1", "u1", "n"));
  EXPECT_LE(h.scheduler->nextTimer(), h.clock.now() + RestartReservations::kTime);
  h.advance(RestartReservations::kTime);
  h.settle();
  EXPECT_EQ(h.boundTo("rival"), "n");
}

TEST_F(KeptRoomTest, AMemberThatIsNotReplacedIsForgotten) {
  // The pod's status still has an earlier nomination for this node.
  kubeapi::Pod nominated = *member("db-0-1", "u1", "n");
  nominated.status.nominated_node = "n";
  auto pod = std::make_shared<const kubeapi::Pod>(std::move(nominated));
  const std::weak_ptr<const kubeapi::Pod> gone = pod;
  h.scheduler->handle(scheduling::PodChange{nullptr, pod});
  h.scheduler->handle(scheduling::PodChange{pod, nullptr});
  pod.reset();
  EXPECT_FALSE(gone.expired());
  h.advance(RestartReservations::kTime);
  EXPECT_TRUE(gone.expired());
}

TEST_F(KeptRoomTest, AHigherPriorityTakesTheReservedCapacity) {
  restart(member("db-0-1", "u1", "n"));
  h.add(makePod("urgent").cpu("2").priority(100));
  h.settle();
  EXPECT_EQ(h.boundTo("urgent"), "n");
}

TEST_F(KeptRoomTest, CapacityIsReservedOnlyForMembersThatAreBeingRecreated) {
  EXPECT_TRUE(isBeingRecreated(*member("a", "u")));
  EXPECT_FALSE(isBeingRecreated(*member("a", "u", "", nullptr)));
  for (const char* record : {R"({"kind":"ScaleIn"})", R"({"kind":"InPlace"})", "", "[]", "{",
                             R"({"kind":"Update")", R"({"kind":7})", R"("Update")"})
    EXPECT_FALSE(isBeingRecreated(*member("a", "u", "", record))) << record;
  kubeapi::Pod other = *member("a", "u");
  other.meta.owners[0].api_version = "apps/v1";
  EXPECT_FALSE(isBeingRecreated(other));
  other = *member("a", "u");
  other.meta.owners[0].controller = false;
  EXPECT_FALSE(isBeingRecreated(other));
  // A user has asked to replace this member, so it may not return to its node.
  PodBuilder replaced = makePod("a");
  replaced.annotation("stowage.dev/operation", kUpdate).annotation("stowage.dev/replace", "please");
  kubeapi::Pod asked = *replaced.build();
  asked.meta.owners = member("a", "u")->meta.owners;
  EXPECT_FALSE(isBeingRecreated(asked));
  restart(member("db-0-1", "u1", "n", R"({"kind":"ScaleIn"})"));
  EXPECT_EQ(h.boundTo("rival"), "n");
}

TEST_F(KeptRoomTest, RecognisesTheAnnotationsThatTheOperatorWrites) {
  EXPECT_TRUE(isBeingRecreated(*markedByTheOperator(OperationKind::kUpdate)));
  EXPECT_FALSE(isBeingRecreated(*markedByTheOperator(OperationKind::kUpdate, true)));
  for (const auto kind : {OperationKind::kScaleIn, OperationKind::kInPlace, OperationKind::kResize,
                          OperationKind::kReplace})
    EXPECT_FALSE(isBeingRecreated(*markedByTheOperator(kind))) << text(kind);
}

// A tenant could forge such pods to reserve capacity, so each namespace has a limit.
TEST_F(KeptRoomTest, ReservationsAreLimitedPerNamespace) {
  RestartReservations kept;
  const base::SteadyTime now = h.clock.now();
  for (std::size_t i = 0; i < RestartReservations::kMaxOfNamespace; ++i)
    EXPECT_TRUE(kept.keep(member("a-" + std::to_string(i), std::to_string(i)), now));
  EXPECT_FALSE(kept.keep(member("another", "u"), now));
  EXPECT_TRUE(kept.keep(PodBuilder(makePod("another")).ns("other"), now + 1s));
  EXPECT_FALSE(kept.keep(PodBuilder(makePod("another")).ns("other"), now + 1s));
  EXPECT_NE(kept.take(member("a-3", "u")->meta.ns, "a-3"), nullptr);
  EXPECT_EQ(kept.take(member("a-3", "u")->meta.ns, "a-3"), nullptr);
  EXPECT_TRUE(kept.keep(member("another", "u"), now + 2s));
  EXPECT_EQ(kept.nextTimer(), now + RestartReservations::kTime);
  EXPECT_EQ(kept.takeDue(now + RestartReservations::kTime - 1ns), nullptr);
  int due = 0;
  while (kept.takeDue(now + RestartReservations::kTime) != nullptr) ++due;
  EXPECT_EQ(due, static_cast<int>(RestartReservations::kMaxOfNamespace) - 1);
  EXPECT_EQ(kept.size(), 2U);
  while (kept.takeDue(now + RestartReservations::kTime + 2s) != nullptr) {
  }
  EXPECT_EQ(kept.nextTimer(), base::SteadyTime::max());
}

}  // namespace
}  // namespace stowage::testing
