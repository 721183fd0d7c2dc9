// Delivers bind responses and watch events in different orders. No pod may be bound twice or lost.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "testing/scheduling/scheduler_harness.h"

namespace stowage::testing {
namespace {

using namespace std::chrono_literals;
using scheduling::BindOutcome;
using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::SizeIs;

class BindingTest : public ::testing::Test {
 protected:
  // Adds a node with capacity for exactly one pod, and schedules a pod until its bind is in flight.
  void begin() {
    h.add(makeNode("n1").cpu("1").memory("8Gi"));
    h.add(pod());
    h.settle();
    ASSERT_EQ(h.boundTo("a"), "n1");
  }
  static PodBuilder pod() { return makePod("a").cpu("1"); }
  // Returns true if a second pod would be placed on n1 now.
  bool roomLeft() {
    h.add(makePod("probe").cpu("1"));
    h.settle();
    const bool placed = h.boundTo("probe") == "n1";
    h.remove(makePod("probe").cpu("1"));
    return placed;
  }
  scheduling::PodRef ref() { return h.binder.requests.at(0).pod; }

  SchedulerHarness h;
};

TEST_F(BindingTest, TheWatchEventMayArriveBeforeTheBindResponse) {
  begin();
  h.update(pod().node("n1"));
  EXPECT_EQ(h.scheduler->assumedPods(), 0U);
  EXPECT_EQ(h.scheduler->outstandingBinds(), 1U);
  h.answerBind(0, BindOutcome::kBound);
  EXPECT_THAT(h.notes("Scheduled"), SizeIs(1));
  EXPECT_EQ(h.scheduler->outstandingBinds(), 0U);
  EXPECT_EQ(h.scheduler->podCount(), 1U);
  EXPECT_EQ(h.settle(), 0);
}

// After the bind times out, the scheduler reads the pod and finds it bound, so the later watch
// event changes nothing. Pods with affinity to that pod must still be retried.
TEST_F(BindingTest, ABindConfirmedByAReadRequeuesPodsWithAffinityToIt) {
  const char* host = "kubernetes.io/hostname";
  h.add(makeNode("n1").cpu("4").memory("8Gi").label(host, "n1"));
  h.add(makePod("g").cpu("1").affinity("app=db", host));
  h.settle();
  const auto wanted = [] { return makePod("f").cpu("1").label("app", "db"); };
  h.add(wanted());
  h.settle();
  h.answerBind(0, BindOutcome::kUnknown, "timeout");
  h.scheduler->handle(
      scheduling::PodReadAnswer{h.binder.requests[0].pod, wanted().node("n1").build()});
  h.update(wanted().node("n1"));
  h.advance(2s);
  h.settle();
  EXPECT_EQ(h.boundTo("g"), "n1");
}

TEST_F(BindingTest, TheBindResponseMayArriveBeforeTheWatchEvent) {
  begin();
  h.answerBind(0, BindOutcome::kBound);
  EXPECT_EQ(h.scheduler->assumedPods(), 1U);
  EXPECT_FALSE(roomLeft());
  h.update(pod().node("n1"));
  EXPECT_EQ(h.scheduler->assumedPods(), 0U);
  EXPECT_EQ(h.scheduler->podCount(), 1U);
}

TEST_F(BindingTest, AStaleEventOfTheUnboundPodDoesNotRequeueIt) {
  begin();
  h.update(pod().label("touched", "yes"));
  h.answerBind(0, BindOutcome::kBound);
  h.update(pod().label("touched", "again"));
  h.update(pod().node("n1"));
  h.update(pod().label("late", "replay"));
  EXPECT_EQ(h.settle(), 0);
  EXPECT_THAT(h.binder.requests, SizeIs(1));
}

TEST_F(BindingTest, TheNodeIsFreedIfTheWatchShowsThePodBoundElsewhere) {
  begin();
  h.add(makeNode("n2").cpu("1").memory("8Gi"));
  h.update(pod().node("n2"));
  h.answerBind(0, BindOutcome::kConflict, "already bound");
  EXPECT_THAT(h.notes("Scheduled"), IsEmpty()) << "it was not us";
  EXPECT_THAT(h.notes("FailedScheduling"), IsEmpty());
  EXPECT_EQ(h.scheduler->podCount(), 1U);
  EXPECT_TRUE(roomLeft()) << "n1 is free again";
}

TEST_F(BindingTest, TheNodeIsFreedIfAReadAfterAConflictShowsThePodBoundElsewhere) {
  begin();
  h.answerBind(0, BindOutcome::kConflict, "already bound");
  ASSERT_THAT(h.reader.asked, SizeIs(1));
  EXPECT_FALSE(roomLeft()) << "assumed until it is known better";
  h.add(makeNode("n2").cpu("1").memory("8Gi"));
  h.settle();
  h.scheduler->handle(scheduling::PodReadAnswer{ref(), pod().node("n2").build()});
  EXPECT_EQ(h.scheduler->assumedPods(), 0U);
  EXPECT_TRUE(roomLeft());
  EXPECT_THAT(h.notes("Scheduled"), IsEmpty());
}

TEST_F(BindingTest, AConflictIsRetriedIfThePodIsStillUnbound) {
  begin();
  h.answerBind(0, BindOutcome::kConflict, "gates");
  h.scheduler->handle(scheduling::PodReadAnswer{ref(), pod().build()});
  EXPECT_EQ(h.settle(), 0) << "not before its backoff";
  h.advance(1s);
  EXPECT_EQ(h.settle(), 1);
  EXPECT_THAT(h.binder.requests, SizeIs(2));
}

// Such errors occur, for example, while an admission webhook for bindings is down. The event and
// the pod's condition are the only places where the user can see the cause.
TEST_F(BindingTest, AnErrorIsReportedOnceTheReadShowsThePodUnbound) {
  begin();
  std::size_t bind = 0;
  for (const BindOutcome outcome : {BindOutcome::kUnknown, BindOutcome::kConflict}) {
    const std::string error = "failed calling webhook " + std::to_string(bind);
    h.answerBind(bind, outcome, error);
    EXPECT_THAT(h.notes("FailedScheduling"), SizeIs(bind)) << "the pod may be bound";
    h.scheduler->handle(scheduling::PodReadAnswer{ref(), pod().build()});
    ASSERT_THAT(h.notes("FailedScheduling"), SizeIs(++bind));
    EXPECT_EQ(h.notes("FailedScheduling").back(),
              "binding rejected: running Bind plugin \"DefaultBinder\": " + error);
    EXPECT_EQ(h.status.patches.back().reason, "SchedulerError");
    h.advance(10s);
    ASSERT_EQ(h.settle(), 1);
  }
}

TEST_F(BindingTest, AConflictWithATerminatingPodIsNotReported) {
  begin();
  h.answerBind(0, BindOutcome::kConflict, "the pod is being deleted");
  PodBuilder terminating = pod();
  terminating.edit().meta.deletion_time = h.clock.wallNow();
  h.scheduler->handle(scheduling::PodReadAnswer{ref(), terminating.build()});
  EXPECT_THAT(h.notes("FailedScheduling"), IsEmpty());
  EXPECT_THAT(h.status.patches, IsEmpty());
  EXPECT_EQ(h.scheduler->assumedPods(), 0U);
}

// The watch later delivers the same version of the pod that the scheduler has already read, so the
// scheduler does not treat that event as a change.
TEST_F(BindingTest, ARetryUsesTheVersionOfThePodThatWasRead) {
  begin();
  PodBuilder grown = makePod("a").cpu("2");
  grown.edit().meta.generation = 2;
  h.answerBind(0, BindOutcome::kUnknown, "timeout");
  h.scheduler->handle(scheduling::PodReadAnswer{ref(), grown.build()});
  h.update(grown);
  h.advance(1s);
  EXPECT_EQ(h.settle(), 1);
  EXPECT_THAT(h.binder.requests, SizeIs(1)) << "n1 is too small for it";
}

TEST_F(BindingTest, AnUnknownOutcomeIsNotRetriedIfThePodWasBound) {
  begin();
  h.answerBind(0, BindOutcome::kUnknown, "timeout");
  EXPECT_THAT(h.reader.asked, SizeIs(1));
  h.scheduler->handle(scheduling::PodReadAnswer{ref(), pod().node("n1").build()});
  h.advance(1min);
  EXPECT_EQ(h.settle(), 0);
  EXPECT_THAT(h.binder.requests, SizeIs(1));
  EXPECT_THAT(h.notes("Scheduled"), SizeIs(1));
  EXPECT_EQ(h.scheduler->assumedPods(), 0U);
}

TEST_F(BindingTest, AnUnknownOutcomeIsResolvedByTheWatch) {
  begin();
  h.answerBind(0, BindOutcome::kUnknown, "timeout");
  h.update(pod().node("n1"));
  EXPECT_THAT(h.notes("Scheduled"), SizeIs(1));
  h.scheduler->handle(scheduling::PodReadAnswer{ref(), pod().node("n1").build()});
  EXPECT_THAT(h.notes("Scheduled"), SizeIs(1)) << "said once";
  EXPECT_EQ(h.scheduler->podCount(), 1U);
}

TEST_F(BindingTest, AFailedReadIsRetriedAndThePodStaysAssumed) {
  begin();
  h.answerBind(0, BindOutcome::kUnknown, "timeout");
  h.scheduler->handle(scheduling::PodReadAnswer{ref(), std::nullopt});
  EXPECT_THAT(h.reader.asked, SizeIs(1));
  EXPECT_LE(h.scheduler->nextTimer(), h.clock.now() + 1s);
  h.advance(1s);
  EXPECT_THAT(h.reader.asked, SizeIs(2));
  h.scheduler->handle(scheduling::PodReadAnswer{ref(), std::nullopt});
  h.advance(1s);
  EXPECT_THAT(h.reader.asked, SizeIs(2)) << "the pause grows";
  h.advance(1s);
  EXPECT_THAT(h.reader.asked, SizeIs(3));
  EXPECT_EQ(h.scheduler->assumedPods(), 1U);
  EXPECT_THAT(h.binder.requests, SizeIs(1));
}

TEST_F(BindingTest, AReadIsRetriedIfTheReadQueueIsFull) {
  begin();
  h.reader.full = true;
  h.answerBind(0, BindOutcome::kUnknown, "timeout");
  h.reader.full = false;
  h.advance(1s);
  EXPECT_THAT(h.reader.asked, SizeIs(1));
}

TEST_F(BindingTest, APodThatVanishedIsForgotten) {
  begin();
  h.answerBind(0, BindOutcome::kUnknown, "timeout");
  h.scheduler->handle(scheduling::PodReadAnswer{ref(), std::optional<kubeapi::PodPtr>(nullptr)});
  EXPECT_EQ(h.scheduler->podCount(), 0U);
  EXPECT_TRUE(roomLeft());
}

TEST_F(BindingTest, ARecreatedPodOfThatNameIsNotMistakenForTheOldOne) {
  begin();
  h.answerBind(0, BindOutcome::kUnknown, "timeout");
  h.scheduler->handle(scheduling::PodReadAnswer{ref(), pod().uid("other").node("n9").build()});
  EXPECT_EQ(h.scheduler->podCount(), 0U);
  EXPECT_EQ(h.scheduler->assumedPods(), 0U);
}

TEST_F(BindingTest, ARejectedBindIsReportedAndRetriedWithBackoff) {
  begin();
  h.answerBind(0, BindOutcome::kRejected, "admission said no");
  EXPECT_THAT(h.notes("FailedScheduling"),
              ElementsAre("binding rejected: running Bind plugin \"DefaultBinder\": "
                          "admission said no"));
  EXPECT_EQ(h.status.patches.at(0).reason, "SchedulerError");
  for (std::size_t attempt = 1; const auto pause : {1s, 2s, 4s, 8s, 10s, 10s}) {
    h.advance(pause - 1ms);
    EXPECT_EQ(h.settle(), 0) << "attempt " << attempt;
    h.advance(1ms);
    EXPECT_EQ(h.settle(), 1) << "attempt " << attempt;
    h.answerBind(attempt, BindOutcome::kRejected, "admission said no");
    ++attempt;
  }
}

TEST_F(BindingTest, BindingADeletedPodReportsNoError) {
  begin();
  h.answerBind(0, BindOutcome::kGone, "not found");
  EXPECT_THAT(h.events.events, IsEmpty());
  EXPECT_THAT(h.status.patches, IsEmpty());
  h.remove(pod());
  h.advance(1min);
  EXPECT_EQ(h.settle(), 0);
  EXPECT_TRUE(roomLeft());
}

TEST_F(BindingTest, APodDeletedWhileItsBindIsUnderWayFreesItsNode) {
  begin();
  h.remove(pod());
  EXPECT_EQ(h.scheduler->assumedPods(), 0U);
  EXPECT_EQ(h.scheduler->outstandingBinds(), 0U);
  h.answerBind(0, BindOutcome::kBound);
  EXPECT_EQ(h.scheduler->podCount(), 0U);
  EXPECT_TRUE(roomLeft());
}

TEST_F(BindingTest, ANodeMayBeDeletedWhileAPodIsAssumedOnIt) {
  begin();
  h.scheduler->handle(scheduling::NodeChange{makeNode("n1"), nullptr});
  h.answerBind(0, BindOutcome::kRejected, "node gone");
  EXPECT_EQ(h.scheduler->assumedPods(), 0U);
  h.advance(1s);
  h.settle();
  EXPECT_EQ(h.lastCondition(), "no nodes available to schedule pods");
}

TEST_F(BindingTest, ABindToADeletedNodeMayStillSucceed) {
  begin();
  h.scheduler->handle(scheduling::NodeChange{makeNode("n1"), nullptr});
  h.answerBind(0, BindOutcome::kBound);
  h.update(pod().node("n1"));
  EXPECT_EQ(h.scheduler->podCount(), 1U);
  h.add(makeNode("n1").cpu("1").memory("8Gi"));
  EXPECT_FALSE(roomLeft()) << "it still counts when the node is back";
}

TEST_F(BindingTest, AFullBindQueueDoesNotCountAsAnAttempt) {
  h.add(makeNode("n1").cpu("1").memory("8Gi"));
  h.binder.full = true;
  h.add(pod());
  EXPECT_EQ(h.settle(), 1);
  EXPECT_EQ(h.settle(), 0) << "no busy loop";
  EXPECT_EQ(h.scheduler->assumedPods(), 0U);
  EXPECT_EQ(h.scheduler->queueCounts().active, 1U);
  EXPECT_THAT(h.events.events, IsEmpty());
  EXPECT_LE(h.scheduler->nextTimer(), h.clock.now() + 1s);
  h.binder.full = false;
  h.advance(100ms);
  EXPECT_EQ(h.settle(), 1);
  h.confirmAll();
  EXPECT_EQ(h.metrics.value("scheduler_pod_scheduling_sli_duration_seconds", "attempts=1"), 1);
}

TEST_F(BindingTest, SchedulingResumesWhenAFullBindQueueReturnsAResponse) {
  h.add(makeNode("n1").cpu("4").memory("8Gi"));
  h.add(makePod("first"));
  h.settle();
  h.binder.full = true;
  h.add(pod());
  h.settle();
  h.binder.full = false;
  h.answerBind(0, BindOutcome::kBound);
  EXPECT_EQ(h.settle(), 1);
  EXPECT_EQ(h.boundTo("a"), "n1");
}

TEST_F(BindingTest, ANodeFreedByARejectedBindGoesToTheNextPod) {
  begin();
  h.add(makePod("next").cpu("1"));
  h.settle();
  EXPECT_EQ(h.boundTo("next"), "");
  h.answerBind(0, BindOutcome::kRejected, "no");
  h.settle();
  EXPECT_EQ(h.boundTo("next"), "n1");
}

TEST(BindingWithoutReader, AnUnknownOutcomeWaitsForTheWatch) {
  HarnessOptions options;
  options.with_reader = false;
  SchedulerHarness h(options);
  h.add(makeNode("n1").cpu("1").memory("8Gi"));
  h.add(makePod("a").cpu("1"));
  h.settle();
  h.answerBind(0, BindOutcome::kUnknown, "timeout");
  h.advance(1h);
  EXPECT_EQ(h.settle(), 0);
  EXPECT_EQ(h.scheduler->assumedPods(), 1U);
  h.update(makePod("a").cpu("1").node("n1"));
  EXPECT_EQ(h.scheduler->assumedPods(), 0U);
  EXPECT_THAT(h.notes("Scheduled"), SizeIs(1));
}

TEST(BindingWithoutReader, AConflictIsTriedAgainLater) {
  HarnessOptions options;
  options.with_reader = false;
  SchedulerHarness h(options);
  h.add(makeNode("n1").cpu("1").memory("8Gi"));
  h.add(makePod("a").cpu("1"));
  h.settle();
  h.answerBind(0, BindOutcome::kConflict, "gates");
  EXPECT_EQ(h.scheduler->assumedPods(), 0U);
  h.advance(1s);
  EXPECT_EQ(h.settle(), 1);
}

TEST(FaultBarrier, QuarantinesAPodThatCausesExceptionsAndSchedulesTheOthers) {
  SchedulerHarness h;
  h.binder.fault = [](const scheduling::BindRequest& request) {
    return request.pod.name == base::Symbol("bad");
  };
  h.add(makeNode("n1").cpu("4").memory("8Gi"));
  h.add(makePod("bad").priority(9));
  h.add(makePod("good"));
  ::testing::internal::CaptureStderr();
  h.settle();
  EXPECT_THAT(
      ::testing::internal::GetCapturedStderr(),
      AllOf(HasSubstr("it is set aside"), HasSubstr("default/bad"), HasSubstr("binder broke")));
  EXPECT_EQ(h.boundTo("good"), "n1");
  EXPECT_EQ(h.scheduler->assumedPods(), 1U) << "the bad one holds nothing";
  EXPECT_EQ(h.status.patches.at(0).reason, "SchedulerError");
  EXPECT_EQ(h.status.patches.at(0).message, "internal error: binder broke");
  h.advance(1s);
  EXPECT_EQ(h.settle(), 1);
  h.advance(2s);
  EXPECT_EQ(h.settle(), 1);
  EXPECT_EQ(h.metrics.value("stowage_scheduler_pods_quarantined_total"), 1);
  h.advance(1min);
  h.add(makeNode("n2").cpu("4").memory("8Gi"));
  EXPECT_EQ(h.settle(), 0) << "no event brings it back";
  h.binder.fault = nullptr;
  h.update(makePod("bad").priority(9).label("mended", "yes"));
  EXPECT_EQ(h.settle(), 1);
  EXPECT_NE(h.boundTo("bad"), "");
}

}  // namespace
}  // namespace stowage::testing
