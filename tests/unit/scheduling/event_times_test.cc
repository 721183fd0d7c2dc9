// Tests the event label of each scheduler input, and that one input in ten is timed.
#include "scheduling/event_times.h"

#include <gtest/gtest.h>

#include "testing/builders/node_builder.h"
#include "testing/builders/pod_builder.h"
#include "testing/scheduling/recording_metric_sink.h"

namespace stowage::testing {
namespace {

using namespace std::chrono_literals;
using namespace scheduling;

TEST(EventTimes, PodEventsAreLabelledByWhetherThePodHasANode) {
  const kubeapi::PodPtr waiting = makePod("p");
  const kubeapi::PodPtr bound = makePod("p").node("a");
  EXPECT_EQ(eventLabel(PodChange{nullptr, waiting}), "UnscheduledPodAdd");
  EXPECT_EQ(eventLabel(PodChange{waiting, waiting}), "UnscheduledPodUpdate");
  EXPECT_EQ(eventLabel(PodChange{waiting, nullptr}), "UnscheduledPodDelete");
  EXPECT_EQ(eventLabel(PodChange{waiting, bound}), "AssignedPodAdd");
  EXPECT_EQ(eventLabel(PodChange{bound, bound}), "AssignedPodUpdate");
  EXPECT_EQ(eventLabel(PodChange{bound, nullptr}), "AssignedPodDelete");
}

TEST(EventTimes, ObjectEventsAreLabelledByKindAndAction) {
  const kubeapi::NodePtr node = makeNode("a");
  EXPECT_EQ(eventLabel(NodeChange{nullptr, node}), "NodeAdd");
  EXPECT_EQ(eventLabel(NodeChange{node, node}), "NodeUpdate");
  EXPECT_EQ(eventLabel(NodeChange{node, nullptr}), "NodeDelete");
  const auto claim = std::make_shared<const kubeapi::PersistentVolumeClaim>();
  using Claim = ObjectChange<kubeapi::PersistentVolumeClaim>;
  EXPECT_EQ(eventLabel(Claim{nullptr, claim}), "PersistentVolumeClaimAdd");
  EXPECT_EQ(eventLabel(Claim{claim, nullptr}), "PersistentVolumeClaimDelete");
  const auto attachment = std::make_shared<const kubeapi::VolumeAttachment>();
  EXPECT_EQ(eventLabel(ObjectChange<kubeapi::VolumeAttachment>{attachment, attachment}),
            "storage.k8s.io/VolumeAttachmentUpdate");
}

TEST(EventTimes, AnInputWithoutAnObjectHasNoLabel) {
  EXPECT_EQ(eventLabel(CachesSynced{}), "");
  EXPECT_EQ(eventLabel(PodChange{}), "");
  EXPECT_EQ(eventLabel(ObjectChange<kubeapi::Namespace>{}), "");
}

TEST(EventTimes, AllEventsAreHandledAndOneInTenIsTimed) {
  base::ManualClock clock;
  RecordingMetricSink metrics;
  EventTimes times(metrics, clock);
  const SchedulerInput input = NodeChange{makeNode("a"), nullptr};
  int taken = 0;
  for (int i = 0; i < 25; ++i) {
    times.measure(input, [&] {
      ++taken;
      clock.advance(2ms);
    });
  }
  EXPECT_EQ(taken, 25);
  EXPECT_EQ(metrics.value("scheduler_event_handling_duration_seconds", "event=NodeDelete"), 2);
  EXPECT_EQ(metrics.value("scheduler_event_handling_duration_seconds", "event=NodeAdd"), 0);
}

}  // namespace
}  // namespace stowage::testing
