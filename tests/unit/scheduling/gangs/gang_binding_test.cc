// Tests what happens to a gang between the scheduling decision and its binds. This covers volume
// provisioning, the wait until enough members are ready, refused binds, and the PodGroup's status.
#include "unit/scheduling/gangs/gang_fixture.h"

namespace stowage::testing::gangs {
namespace {

class GangBinding : public Gangs {
 protected:
  GangBinding() {
    addRack("a", 2);
    h.see(makeClass("local").waits().noProvisioner());
    h.see(makeClass("made").waits());
  }
  // Gives each member a claim that has the member's name.
  Edit withClaims(const std::string& storage_class) {
    return [this, storage_class](PodBuilder& pod) {
      const std::string name = pod.edit().meta.name.str();
      h.see(makeClaim(name).cls(storage_class));
      pod.claim(name);
    };
  }
  void answerWrite(std::size_t index, const std::string& error = "") {
    h.scheduler->handle(scheduling::ObjectWriteAnswer{h.volumes.writes.at(index), error, "2"});
  }
  [[nodiscard]] std::string selectedNode(std::size_t index) const {
    return std::get<scheduling::SelectNode>(h.volumes.writes.at(index).change).node.str();
  }
  void provision(std::size_t index) {
    const std::string name = h.volumes.writes.at(index).name.str();
    answerWrite(index);
    h.see(makeVolume(name).cls("made").claimedBy("default", name, "uid-" + name));
    h.see(makeClaim(name).cls("made").version("3").selectedNode(selectedNode(index)).boundTo(name));
  }
  void startWithOneOfTwoVolumes() {
    addGang("g", 2, 2, withClaims("made"));
    provision(0);
    ASSERT_EQ(h.scheduler->assumedPods(), 2U);
  }
  void expectNothingHeld() {
    EXPECT_EQ(sent(), "");
    EXPECT_EQ(h.scheduler->assumedPods(), 0U);
  }
  // Sends the scheduler a watch event for each nomination that it wrote since the last call.
  void echoNominations() {
    for (const auto& patch : std::exchange(h.status.patches, {})) {
      if (!patch.nominated_node) continue;
      auto pod = std::make_shared<kubeapi::Pod>(*h.seen(patch.pod.name.view()));
      pod->status.nominated_node = base::Symbol(*patch.nominated_node);
      h.update(pod);
    }
  }
  void bindOneAndRefuseTheOther(BindOutcome outcome) {
    h.answerBind(0, BindOutcome::kBound);
    h.update(boundCopy(h.seen("g-0"), h.binder.requests.at(0).node));
    h.answerBind(1, outcome, "no");
  }
  [[nodiscard]] const kubeapi::Condition& lastGroupCondition() const {
    return std::get<scheduling::SetGangCondition>(
               h.volumes.writes.at(h.volumes.writes.size() - 1).change)
        .condition;
  }
  double groups(const std::string& state, bool leading = true) {
    h.scheduler->reportPacking(leading);
    return h.metrics.value("stowage_scheduler_pod_groups", "state=" + state);
  }
};

TEST_F(GangBinding, TwoMembersNeverGetTheSameVolume) {
  h.see(makeVolume("one").cls("local"));
  addGang("g", 2, 2, withClaims("local"));
  expectNothingHeld();
  EXPECT_TRUE(h.volumes.writes.empty());
  EXPECT_THAT(told("g-0"), HasSubstr("didn't find available persistent volumes"));
  h.see(makeVolume("two").cls("local"));
  wait();
  ASSERT_EQ(h.volumes.writes.size(), 2U);
  EXPECT_NE(h.volumes.writes[0].name, h.volumes.writes[1].name);
}

TEST_F(GangBinding, MembersThatShareALocalVolumeStayPendingIfTheyNeedTwoNodes) {
  h.see(makeVolume("one").cls("local").usableFrom("kubernetes.io/hostname", {"a0"}));
  h.see(makeVolume("two").cls("local").usableFrom("kubernetes.io/hostname", {"a1"}));
  h.see(makeClaim("data").cls("local"));
  addGang("g", 2, 2, [](PodBuilder& pod) { pod.claim("data"); });
  expectNothingHeld();
  EXPECT_TRUE(h.volumes.writes.empty());
}

TEST_F(GangBinding, MembersOnOneNodeShareANewVolume) {
  h.see(makeClaim("data").cls("made"));
  addGang("g", 2, 2, [](PodBuilder& pod) { pod.cpu("1").claim("data"); });
  provision(0);
  for (std::size_t i = 1; i < h.volumes.writes.size(); ++i) answerWrite(i, "conflict");
  wait();
  EXPECT_EQ(h.binder.requests.size(), 2U);
}

TEST_F(GangBinding, NoBindIsSentUntilTheMinimumOfMembersHaveTheirVolumes) {
  startWithOneOfTwoVolumes();
  EXPECT_EQ(sent(), "");
  provision(1);
  EXPECT_EQ(sent(), "g-0 g-1");
}

TEST_F(GangBinding, AFailedVolumeReleasesAllNodes) {
  startWithOneOfTwoVolumes();
  echoNominations();
  answerWrite(1, "no disk");
  expectNothingHeld();
  EXPECT_THAT(told("g-0"), HasSubstr("the pod group cannot start: pod g-1: running PreBind"));
  addGang("next", 2, 2);
  EXPECT_EQ(sent(), "next-0 next-1");
}

TEST_F(GangBinding, AFailedVolumeStopsNoOtherMemberIfTheMinimumIsStillMet) {
  addRack("b", 1);
  addGang("g", 3, 2, withClaims("made"));
  answerWrite(0, "no disk");
  provision(1);
  provision(2);
  EXPECT_EQ(sent(), "g-1 g-2");
}

TEST_F(GangBinding, AVolumeThatTimesOutReleasesAllNodes) {
  startWithOneOfTwoVolumes();
  answerWrite(1);
  h.advance(601s);
  expectNothingHeld();
}

TEST_F(GangBinding, ADeletedMemberReleasesAllNodes) {
  startWithOneOfTwoVolumes();
  h.remove(h.seen("g-0"));
  provision(1);
  expectNothingHeld();
}

TEST_F(GangBinding, ADeletedNodeReleasesAllNodes) {
  startWithOneOfTwoVolumes();
  h.lose(node(selectedNode(0)));
  provision(1);
  expectNothingHeld();
}

TEST_F(GangBinding, ARaisedMinimumReleasesAllNodes) {
  addGang("g", 2, 2, [this](PodBuilder& pod) {
    inPodGroup(pod);
    withClaims("made")(pod);
  });
  show(object(2));
  ASSERT_EQ(h.scheduler->assumedPods(), 2U);
  show(object(3));
  expectNothingHeld();
}

TEST_F(GangBinding, AFullBindQueueDelaysMembersAndKeepsTheirNodes) {
  h.binder.full = true;
  addGang("g", 2, 2);
  h.add(wanting("other", "4", 0));
  wait();
  EXPECT_EQ(h.scheduler->assumedPods(), 2U);
  h.binder.full = false;
  wait();
  EXPECT_EQ(h.binder.requests.size(), 2U);
  EXPECT_EQ(h.boundTo("other"), "");
}

TEST_F(GangBinding, AMemberKeepsItsCapacityForFiveRefusedBinds) {
  addGang("g", 2, 2);
  h.add(wanting("other", "4", 0));
  bindOneAndRefuseTheOther(BindOutcome::kFailed);
  EXPECT_EQ(groups("partial"), 1);
  for (std::size_t bind = 2; bind <= 6; ++bind) {
    wait();
    h.answerBind(bind, BindOutcome::kFailed, "no");
  }
  h.settle();
  EXPECT_EQ(sent(), "g-0 g-1 g-1 g-1 g-1 g-1 g-1 other");
  EXPECT_EQ(h.notes("PodGroupBelowMinimum").at(0),
            "1 of the 2 pods that group g needs have a node; the others go first in the queue. "
            "Those with a node request 4 cpu");
}

TEST_F(GangBinding, AMemberThatWaitedForItsVolumeKeepsItsCapacityAfterARefusedBind) {
  startWithOneOfTwoVolumes();
  provision(1);
  echoNominations();
  bindOneAndRefuseTheOther(BindOutcome::kFailed);
  echoNominations();
  h.add(wanting("other", "4", 0));
  wait();
  EXPECT_EQ(sent(), "g-0 g-1 g-1");
}

TEST_F(GangBinding, AMemberAvoidsTheNodeOnWhichAPolicyRejectedIt) {
  addRack("b", 1);
  addGang("g", 2, 2);
  bindOneAndRefuseTheOther(BindOutcome::kRejected);
  wait();
  EXPECT_NE(h.binder.requests.at(2).node, h.binder.requests.at(1).node);
}

TEST_F(GangBinding, APartlyBoundGangGoesBeforeOlderPods) {
  h.add(wanting("older", "4", 0));
  h.add(member("g", 1, 2));
  h.add(member("g", 0, 2).node("a0"));
  h.settle();
  EXPECT_EQ(sent(), "g-1");
}

TEST_F(GangBinding, APartlyBoundGangGetsCapacityThatIsFreedDuringItsBackoff) {
  h.add(running("busy", "a1", "4"));
  h.add(wanting("older", "4", 0));
  h.add(member("g", 0, 2).node("a0"));
  h.add(member("g", 1, 2));
  h.settle();
  h.remove(h.seen("busy"));
  wait();
  EXPECT_EQ(sent(), "g-1");
}

TEST_F(GangBinding, ThePodGroupConditionStaysTrueOnceTheMinimumIsBound) {
  auto group = object(3);
  show(group);
  addGang("g", 3, 3, inPodGroup);
  EXPECT_EQ(lastGroupCondition().status.view(), "False");
  EXPECT_EQ(told("g-0"),
            "Unschedulable: pod group is unschedulable, " + lastGroupCondition().message);
  EXPECT_EQ(groups("waiting"), 1);
  const auto echo = [&] {
    group.conditions = {lastGroupCondition()};
    group.meta.resource_version += "0";
    show(group);
  };
  echo();
  addRack("b", 1);
  wait();
  EXPECT_EQ(h.volumes.writes.size(), 1U) << "no bind has an answer yet";
  h.confirmAll();
  h.settle();
  EXPECT_EQ(lastGroupCondition().status.view(), "True");
  EXPECT_EQ(groups("scheduled"), 1);
  EXPECT_EQ(groups("scheduled", false), 0);
  echo();
  h.remove(h.seen("g-0"));
  PodBuilder too_large = member("g", 3, 3).cpu("5");
  inPodGroup(too_large);
  h.add(too_large);
  wait();
  EXPECT_THAT(told("g-3"), HasSubstr("cannot be satisfied"));
  EXPECT_EQ(h.volumes.writes.size(), 2U);
}

TEST_F(GangBinding, AFailedWriteOfTheStatusIsRepeatedAfterAPause) {
  show(object(3));
  addGang("g", 3, 3, inPodGroup);
  answerWrite(0, "timeout");
  h.settle();
  EXPECT_EQ(h.volumes.writes.size(), 1U);
  wait();
  EXPECT_EQ(h.volumes.writes.size(), 2U);
}

TEST_F(GangBinding, OnlyAProfileNamedVolcanoWritesThePodGroupsPhase) {
  auto group = object<kubeapi::VolcanoPodGroup>(2);
  show(group);
  EXPECT_TRUE(h.volumes.writes.empty());
  scheduling::SchedulerOptions changed;
  changed.profiles = {scheduling::defaultProfile("volcano")};
  h.scheduler->reconfigure(changed);
  h.settle();
  group.phase = std::get<scheduling::SetGangPhase>(h.volumes.writes.at(0).change).phase;
  EXPECT_EQ(group.phase.view(), "Inqueue");
  group.meta.resource_version = "2";
  show(group);
  addGang("g", 2, 2, [](PodBuilder& pod) {
    pod.scheduler("volcano").annotation("scheduling.k8s.io/group-name", "g");
  });
  h.confirmAll();
  h.settle();
  EXPECT_EQ(std::get<scheduling::SetGangPhase>(h.volumes.writes.at(1).change).phase.view(),
            "Running");
}

}  // namespace
}  // namespace stowage::testing::gangs
