// Tests proposals that lower a pod's requests, and the commands that apply them.
#include "unit/explain/explain_harness.h"

namespace stowage::testing {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::StartsWith;

class Requests : public ExplainTest {
 protected:
  void SetUp() override {
    add(makeNode("n1").cpu("4").memory("16Gi").allocatable("a.test/b", "2"));
  }
  static PodBuilder web(std::string_view name = "web") {
    return makePod(name).owner("ReplicaSet", "web-v1").label("pod-template-hash", "v1");
  }
  std::vector<explain::Step> stepsFor(const PodBuilder& pod) {
    add(pod);
    return explainPod(pod.build()->meta.name.view()).proposals.at(0).steps;
  }
};

TEST_F(Requests, LowersOnlyTheInitContainersThatAreTooLarge) {
  const explain::Step one = stepsFor(web().cpu("500m").initContainer("migrate").cpu("8")).at(0);
  EXPECT_EQ(one.text, "lower the cpu request of init container migrate from 8 to 4");
  EXPECT_EQ(one.command,
            R"(kubectl patch deployment/web -n default -p '{"spec":{"template":{"spec":{)"
            R"("initContainers":[{"name":"migrate","resources":{"requests":{"cpu":"4"}}}]}}}}')");
  PodBuilder three = web().cpu("1").initContainer("a").cpu("5").initContainer("b").cpu("3");
  EXPECT_EQ(stepsFor(three.initContainer("c").cpu("6")).at(0).text,
            "lower the cpu request of init container a from 5 to 4 and of init container c from 6 "
            "to 4");
}

TEST_F(Requests, AnInitContainerMustFitBesideTheSidecarsBeforeIt) {
  PodBuilder pod = web().cpu("1").sidecar("proxy").cpu("1").initContainer("migrate").cpu("8");
  EXPECT_EQ(stepsFor(pod.sidecar("late").cpu("1")).at(0).text,
            "lower the cpu request of init container migrate from 8 to 3");
}

TEST_F(Requests, LowersOnlyTheSidecarIfItAloneIsTooLarge) {
  EXPECT_EQ(stepsFor(web().cpu("500m").sidecar("proxy").cpu("8")).at(0).text,
            "lower the cpu request of sidecar container proxy from 8 to 3500m");
}

TEST_F(Requests, LowersSeveralLargeContainersEqually) {
  EXPECT_EQ(stepsFor(web().cpu("4").container("b").cpu("4").container("c").cpu("1")).at(0).text,
            "lower the cpu request of container main from 4 to 1500m and of container b from 4 to "
            "1500m");
}

TEST_F(Requests, ContainersStayWithinTheRequestOfThePod) {
  EXPECT_EQ(stepsFor(web().cpu("6").podLevel("cpu", "8")).at(0).text,
            "lower the cpu request of the pod from 8 to 4 and of container main from 6 to 4");
}

TEST_F(Requests, LowersTheLimitOfADeviceTogetherWithItsRequest) {
  EXPECT_THAT(stepsFor(web().request("a.test/b", "3").limit("a.test/b", "3")).at(0).command,
              HasSubstr(R"({"limits":{"a.test/b":"2"},"requests":{"a.test/b":"2"}})"));
}

TEST_F(Requests, ThePodOfAStatefulSetIsDeletedOnceAfterAnyChangeOfTheTemplate) {
  const std::string deletion = "kubectl delete pod db-0 -n default --ignore-not-found";
  const auto command = [](const auto& is) { return ::testing::Field(&explain::Step::command, is); };
  EXPECT_THAT(stepsFor(makePod("db-0").owner("StatefulSet", "db").cpu("5").memory("20Gi")),
              ElementsAre(command("kubectl set resources statefulset/db -n default -c main "
                                  "--requests=cpu=4"),
                          command(StartsWith("kubectl set resources")), command(deletion)));
  EXPECT_THAT(stepsFor(makePod("db-0").owner("StatefulSet", "db").nodeSelector("disk", "ssd")),
              ElementsAre(command(""), command(deletion)));
  EXPECT_THAT(explainPod("db-0").proposals.back().steps,
              ElementsAre(command(StartsWith("kubectl label node"))));
}

TEST_F(Requests, ANoteSaysThatRunningPodsAreReplaced) {
  add(web("running").cpu("3").node("n1"));
  add(web().cpu("3"));
  EXPECT_THAT(explainPod("web").notes,
              Contains(HasSubstr("also replaces the running pods of Deployment web")));
}

}  // namespace
}  // namespace stowage::testing
