// Tests how the capacity reserved for a gang interacts with Deployments and the rebalancer's moves.
#include "scheduling/cycle/move_reservations.h"
#include "unit/scheduling/gangs/gang_fixture.h"

namespace stowage::testing::gangs {
namespace {

class GangReservations : public Gangs {
 protected:
  // Runs a gang on nodes a0 and a1, and then deletes a1. Only node b0 could run the replacement
  // pod.
  void loseAMember() {
    addRack("a", 2);
    addRack("b", 1);
    addRunning("g", "a", 2, 2, [](PodBuilder& pod) { pod.cpu("3"); });
    h.add(running("rest", "a0", "1"));
    run();
    h.scheduler->handle(scheduling::NodeChange{node("a1"), nullptr});
    end("g-1");
    h.add(member("g", 2, 2).cpu("3"));
    wait();
  }
  PodBuilder onSpareNode(const char* name, const char* cpu) {
    return running(name, "b0", cpu).started(h.clock.wallNow());
  }
  static PodBuilder ofDeployment(PodBuilder pod, const std::string& hash) {
    return pod.owner("ReplicaSet", "web-" + hash).label("pod-template-hash", hash);
  }
  double reservedCores() {
    h.scheduler->reportPacking(true);
    return h.metrics.value("stowage_scheduler_reserved_resources", "kind=gang,resource=cpu");
  }
};

TEST_F(GangReservations, ANodeIsNotReservedIfADeploymentsPodIsInTheWay) {
  h.add(ofDeployment(onSpareNode("web", "2"), "1"));
  loseAMember();
  EXPECT_EQ(reservedCores(), 0);
}

TEST_F(GangReservations, ANodeIsNotReservedIfAPodOlderThanTheHoldTimeoutIsInTheWay) {
  h.add(onSpareNode("notebook", "2").started(h.clock.wallNow() - 1h));
  loseAMember();
  EXPECT_EQ(reservedCores(), 0);
}

TEST_F(GangReservations, ARestartedPodGetsItsPredecessorsCapacityAndNoMore) {
  h.add(onSpareNode("batch", "2"));
  h.add(ofDeployment(onSpareNode("old", "1"), "1"));
  loseAMember();
  ASSERT_EQ(reservedCores(), 3);
  end("old");
  h.add(wanting("plain", "1", 0));
  for (const char* name : {"new", "one-more"}) h.add(ofDeployment(wanting(name, "1", 0), "2"));
  run();
  EXPECT_EQ(sent(), "new");
}

TEST_F(GangReservations, ReservedCapacityIsNotFreeForASurgePod) {
  h.add(onSpareNode("batch", "2"));
  loseAMember();
  PodBuilder released = running("old", "a0", "0").owner("Deployment", "web");
  PodBuilder surge = ofDeployment(wanting("surge", "1", 0), "1");
  released.annotation("stowage.dev/released", "{}");
  released.edit().meta.owners.emplace_back(surge.edit().meta.owners.at(0)).controller = false;
  h.add(released);
  h.add(surge);
  run();
  EXPECT_EQ(sent(), "");
  h.add(wanting("urgent", "1", 1));
  run();
  EXPECT_EQ(sent(), "urgent");
}

TEST_F(GangReservations, AGangCancelsOnlyRebalancerMovesToTheNodesThatItUses) {
  for (const std::string rack : {"a", "b"}) {
    addRack(rack, 2);
    const PodPtr pod = running(rack, rack + "0", "4").owner("ReplicaSet", rack);
    h.add(pod);
    const std::vector<scheduling::PlannedMove> moves = {
        {pod->meta.uid, rack + "1", "stowage-scheduler"}};
    ASSERT_EQ(h.scheduler->moves().reserve(rack + "0", moves), "");
  }
  addGang("g", 2, 2, [](PodBuilder& pod) { pod.cpu("2").nodeSelector("rack", "a"); });
  EXPECT_EQ(sent(), "g-0 g-1");
  EXPECT_NE(h.scheduler->moves().renew("a0"), "");
  EXPECT_EQ(h.scheduler->moves().renew("b0"), "");
}

TEST_F(GangReservations, AJobStartsInATopologyDomainThatFitsItsWholeParallelism) {
  addRack("a", 2);
  addRack("b", 8);
  addRack("c", 9);
  addGang("g", 2, 2, [](PodBuilder& pod) {
    pod.annotation("stowage.dev/topology-key", "rack").label("batch.kubernetes.io/job-name", "g");
  });
  auto job = std::make_shared<kubeapi::WorkloadController>();
  job->meta = makePod("g").build()->meta;
  job->meta.uid = member("g", 0, 2).build()->meta.owners[0].uid;
  job->job.parallelism = 8;
  h.scheduler->handle(
      scheduling::GangInput(kubeapi::ObjectChange<kubeapi::WorkloadController>{nullptr, job}));
  pass(1s);
  EXPECT_THAT(h.boundTo("g-0"), ::testing::StartsWith("b"));
}

}  // namespace
}  // namespace stowage::testing::gangs
