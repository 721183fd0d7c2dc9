// Tests the last wave of a gang: the members that remain to be scheduled after others have
// succeeded.
#include "unit/scheduling/gangs/gang_fixture.h"

namespace stowage::testing::gangs {
namespace {

class LastWave : public Gangs {
 protected:
  // Adds succeeded members named g-10, g-11, and so on. The gang's minimum is four.
  void addSucceeded(int pods, const Edit& edit = {}) {
    for (int i = 0; i < pods; ++i) {
      PodBuilder pod = member("g", 10 + i, 4).node("a0").phase("Succeeded");
      if (edit) edit(pod);
      h.add(pod);
    }
  }
  static Edit inJobSet(const char* job, const char* attempt) {
    return [=](PodBuilder& pod) {
      pod.label("jobset.sigs.k8s.io/jobset-name", "set")
          .label("jobset.sigs.k8s.io/restart-attempt", attempt);
      pod.edit().meta.owners.front().uid = job;
    };
  }
};

TEST_F(LastWave, StartsAllOrNothingAlthoughItsPodsArriveOneByOne) {
  addRack("a", 1);
  addSucceeded(4);
  addGang("g", 1, 4);
  h.add(member("g", 1, 4));
  wait();
  EXPECT_EQ(sent(), "");
  EXPECT_THAT(told("g-0"), HasSubstr("minCount (2) cannot be satisfied: 1 scheduled"));
  addRack("b", 1);
  wait();
  EXPECT_EQ(sent(), "g-0 g-1");
}

TEST_F(LastWave, ARetriedPodStartsWithoutMinResourcesOnceTheOthersHaveSucceeded) {
  const Edit named = [](PodBuilder& pod) { pod.label("scheduling.x-k8s.io/pod-group", "g"); };
  addRack("a", 1);
  auto group = object<kubeapi::CoschedulingPodGroup>(4);
  group.min_resources = resources({{"cpu", "16"}});
  show(group);
  addGang("g", 1, 4, named);
  addSucceeded(2, named);
  wait();
  EXPECT_EQ(sent(), "");
  addSucceeded(3, named);
  wait();
  EXPECT_EQ(sent(), "g-0");
}

TEST_F(LastWave, AnEarlierJobOfTheSameNameDoesNotCount) {
  addRack("a", 4);
  addSucceeded(4, [](PodBuilder& pod) { pod.edit().meta.owners.front().uid = "earlier"; });
  addGang("g", 3, 4);
  wait();
  EXPECT_THAT(told("g-0"), HasSubstr("3 of its 4 pods exist"));
}

TEST_F(LastWave, SucceededPodsThatAreBeingDeletedDoNotCount) {
  addRack("a", 4);
  addSucceeded(2);
  const kubeapi::PodPtr before = h.seen("g-10");
  auto after = std::make_shared<kubeapi::Pod>(*before);
  after->meta.deletion_time = base::WallTime();
  h.scheduler->handle(scheduling::PodChange{before, after});
  h.remove(h.seen("g-11"));
  addGang("g", 3, 4);
  wait();
  EXPECT_THAT(told("g-0"), HasSubstr("3 of its 4 pods exist"));
}

TEST_F(LastWave, AllJobsOfAJobSetCountUntilItRestarts) {
  addRack("a", 1);
  addSucceeded(3, inJobSet("workers", "0"));
  addGang("restarted", 1, 4, inJobSet("leader", "1"));
  wait();
  h.remove(h.seen("restarted-0"));
  addGang("retried", 1, 4, inJobSet("leader", "0"));
  wait();
  EXPECT_EQ(sent(), "retried-0");
}

TEST_F(LastWave, AKubernetesPodGroupIgnoresSucceededPodsLikeKubeScheduler) {
  addRack("a", 1);
  show(object(4));
  addSucceeded(3, inPodGroup);
  addGang("g", 1, 4, inPodGroup);
  wait();
  EXPECT_THAT(told("g-0"), HasSubstr("1 of its 4 pods exist"));
}

}  // namespace
}  // namespace stowage::testing::gangs
