// Tests what `check` reports about schedulers that are missing, inactive or share a name.
#include "unit/check/check_harness.h"

namespace stowage::check {

namespace {

// The scheduler's name is misspelt, so the pod stays pending without any event.
TEST_F(CheckTest, NamesPodsWhoseSchedulerDoesNotExist) {
  objects_.put(makePod("placed").node("n1").build());
  objects_.put(makePod("web").scheduler("stowage-schedular").build());
  const auto findings = run();
  EXPECT_EQ(findings.front().text,
            "1 pod names the scheduler stowage-schedular, and none of that name has ever reported "
            "about a pod: default/web");
  EXPECT_THAT(findings.front().next, HasSubstr("stowage-scheduler?"));
}

TEST_F(CheckTest, NamesPodsWhoseSchedulerHasStopped) {
  objects_.put(makePod("placed").node("n1").build());
  objects_.put(makePod("new").created(kNow - std::chrono::minutes(1)).build());
  EXPECT_FALSE(anyWrong(run()));
  objects_.put(makePod("old").created(kNow - std::chrono::minutes(6)).build());
  EXPECT_EQ(run().front().text,
            "the scheduler stowage-scheduler has not reported about 1 pod for more than 5 "
            "minutes: default/old");
}

TEST_F(CheckTest, AnUnschedulableConditionProvesThatTheSchedulerRuns) {
  objects_.put(makePod("web")
                   .scheduler("volcano")
                   .condition("PodScheduled", "False", "Unschedulable", "no room")
                   .build());
  EXPECT_FALSE(anyWrong(run()));
}

kubeapi::EventPtr scheduledBy(const std::string& instance, int second) {
  auto event = std::make_shared<kubeapi::Event>();
  event->reason = "Scheduled";
  event->reporting_controller = "stowage-scheduler";
  event->reporting_instance = instance;
  event->event_time = kNow + std::chrono::seconds(second);
  return event;
}

TEST_F(CheckTest, ReportsTwoActiveSchedulersWithTheSameName) {
  // If the events switch from instance a to b only once, that is an ordinary leader change.
  input_.scheduled = {scheduledBy("b", 3), scheduledBy("a", 1), scheduledBy("a", 2)};
  EXPECT_FALSE(anyWrong(run()));
  input_.scheduled.push_back(scheduledBy("a", 4));
  input_.scheduled.push_back(scheduledBy("b", 5));
  EXPECT_EQ(
      run().front().text,
      "2 schedulers place pods with the schedulerName stowage-scheduler at the same time: a, b");
}

}  // namespace

}  // namespace stowage::check
