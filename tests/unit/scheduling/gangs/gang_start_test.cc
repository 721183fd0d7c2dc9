// Tests the all-or-nothing start of a gang: which pods count as members, which topology domain is
// selected, and how members share a volume.
#include "unit/scheduling/gangs/gang_fixture.h"

namespace stowage::testing::gangs {
namespace {

class GangStart : public Gangs {
 protected:
  static Edit ofInstance(const char* uid, int second) {
    return [=](PodBuilder& pod) {
      pod.uid(pod.edit().meta.name.str() + uid)
          .created(base::WallTime(std::chrono::seconds(second)));
      pod.edit().meta.name = pod.edit().meta.name.str() + uid;
      pod.edit().meta.owners.front().uid = uid;
    };
  }
  void showJob(int succeeded, int failed_indexes) {
    auto job = std::make_shared<kubeapi::WorkloadController>();
    job->meta = makePod("g").uid("uid-g").build()->meta;
    job->job.succeeded = succeeded;
    job->job.failed_indexes = failed_indexes;
    h.scheduler->handle(scheduling::GangInput(scheduling::JobChange{nullptr, job}));
  }
};

TEST_F(GangStart, PodsOfAnEarlierJobOfTheSameNameAreNotMembers) {
  addRack("a", 6);
  addRunning("g", "a", 2, 2, ofInstance("old", 1));
  addGang("g", 8, 8, ofInstance("new", 2));
  end("g-0old");
  wait();
  EXPECT_EQ(sent(), "");
  addRack("b", 3);
  wait();
  EXPECT_EQ(h.binder.requests.size(), 8U);
}

TEST_F(GangStart, PodsOfAnEarlierJobDoNotCountInAReusedPodGroupEvenIfSeenLast) {
  const auto named = [](const Edit& edit) -> Edit {
    return [=](PodBuilder& pod) {
      edit(pod);
      pod.label("scheduling.x-k8s.io/pod-group", "g");
    };
  };
  addRack("a", 4);
  show(object<kubeapi::CoschedulingPodGroup>(3));
  addGang("g", 2, 3, named(ofInstance("new", 2)));
  addRunning("g", "a", 2, 3, named(ofInstance("old", 1)));
  addGang("g", 1, 3, named(ofInstance("older", 0)));
  wait();
  EXPECT_EQ(sent(), "");
  EXPECT_THAT(told("g-0new"), HasSubstr("2 of its 3 pods exist"));
  EXPECT_THAT(told("g-0older"), HasSubstr("left over from an earlier controller"));
}

TEST_F(GangStart, IfTwoJobsHaveTheSameCreationTimeTheRemainingOneStarts) {
  addGang("g", 2, 2, ofInstance("new", 1));
  addGang("g", 1, 2, ofInstance("old", 1));
  addRack("a", 2);
  wait();
  end("g-0old");
  wait();
  EXPECT_EQ(sent(), "g-0new g-1new");
}

TEST_F(GangStart, ARestartedJobSetDoesNotCountPodsOfItsPreviousAttempt) {
  const auto inSet = [](const char* attempt, int second) -> Edit {
    return [=](PodBuilder& pod) {
      ofInstance(attempt, second)(pod);
      pod.label("jobset.sigs.k8s.io/jobset-name", "set")
          .label("jobset.sigs.k8s.io/restart-attempt", attempt);
    };
  };
  addRack("a", 3);
  addRunning("workers", "a", 2, 3, inSet("0", 1));
  addGang("leader", 1, 3, inSet("1", 2));
  wait();
  EXPECT_EQ(sent(), "");
}

TEST_F(GangStart, APermanentlyFailedIndexIsNotAwaited) {
  addRack("a", 3);
  addGang("g", 2, 3);
  showJob(0, 0);
  wait();
  EXPECT_EQ(sent(), "");
  showJob(0, 1);
  wait();
  EXPECT_EQ(sent(), "g-0 g-1");
}

TEST_F(GangStart, DeletedSucceededPodsAreCountedFromTheJobStatus) {
  addRack("a", 3);
  showJob(3, 0);
  addGang("g", 2, 3);
  wait();
  EXPECT_EQ(sent(), "g-0 g-1");
}

TEST_F(GangStart, MembersWithAffinityToEachOtherFindTheRackThatFitsThemAll) {
  addRack("a", 1);
  addRack("b", 2);
  h.add(running("notebook", "a0", "1"));
  addGang("g", 4, 4,
          [](PodBuilder& pod) { pod.cpu("2").label("app", "g").affinity("app=g", "rack"); });
  ASSERT_EQ(h.binder.requests.size(), 4U);
  for (const auto& request : h.binder.requests) EXPECT_TRUE(request.node.view().starts_with('b'));
}

TEST_F(GangStart, TheFirstPodIsPlacedInATopologyDomainThatFitsMinResources) {
  addRack("a", 1);
  addRack("b", 2);
  auto group = object<kubeapi::VolcanoPodGroup>(1);
  group.min_resources = resources({{"cpu", "12"}});
  show(group);
  addGang("g", 1, 1, [](PodBuilder& pod) {
    pod.annotation("scheduling.k8s.io/group-name", "g")
        .annotation("stowage.dev/topology-key", "rack");
  });
  EXPECT_THAT(told("g-0"), HasSubstr("less than 12 cpu is free in each domain of rack"));
  addRack("c", 4);
  wait();
  EXPECT_THAT(h.boundTo("g-0"), ::testing::StartsWith("c"));
}

class SharedVolume : public Gangs {
 protected:
  SharedVolume() {
    addRack("a", 2);
    h.see(makeClass("files").waits());
    h.see(claim());
    addGang("g", 2, 2, [](PodBuilder& pod) { pod.claim("data"); });
  }
  static ClaimBuilder claim() { return makeClaim("data").cls("files").modes({"ReadWriteMany"}); }
  void provision(VolumeBuilder volume) {
    ASSERT_EQ(h.volumes.writes.size(), 1U);
    const scheduling::ObjectWrite write = h.volumes.writes.front();
    const base::Symbol selected = std::get<scheduling::SelectNode>(write.change).node;
    h.scheduler->handle(scheduling::ObjectWriteAnswer{write, "", "2"});
    h.see(claim().version("2").selectedNode(selected.view()));
    h.settle();
    EXPECT_EQ(sent(), "");
    h.see(volume.cls("files").claimedBy("default", "data", "uid-data"));
    h.see(claim().version("3").selectedNode(selected.view()).boundTo("pv"));
    h.settle();
  }
};

TEST_F(SharedVolume, IsRequestedOnceAndAllMembersWaitUntilItIsProvisioned) {
  provision(makeVolume("pv"));
  EXPECT_EQ(sent(), "g-0 g-1");
}

TEST_F(SharedVolume, NoMemberIsBoundIfOneNodeCannotReachTheVolume) {
  provision(makeVolume("pv").usableFrom("kubernetes.io/hostname", {"a0"}));
  wait();
  EXPECT_EQ(sent(), "");
}

}  // namespace
}  // namespace stowage::testing::gangs
