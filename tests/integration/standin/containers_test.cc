// Tests how the stand-in kubelet (tests/controlplane/standin) runs containers as local processes.
// The pods run shell scripts.
#include <gmock/gmock.h>

#include <filesystem>
#include <fstream>

#include "integration/standin/stand_in_world.h"

namespace stowage::testing {
namespace {

using ::testing::HasSubstr;
using namespace std::chrono_literals;

// This script prints "up", runs until SIGTERM, and then prints "told". It discards stderr, where
// the shell reports the killed sleep.
constexpr const char* kUntilTold =
    "exec 2>/dev/null; told=; trap 'told=yes; echo told' TERM; echo up;"
    "while test -z $told; do sleep 1000 & wait $!; done";

Json shell(const std::string& name, const std::string& script, const Json& patch = {}) {
  Json container = {{"name", name}, {"image", "shell"}, {"command", {"sh", "-c", script}}};
  if (!patch.is_null()) container.merge_patch(patch);
  return container;
}

Json probe(const std::string& script) {
  return {{"exec", {{"command", {"sh", "-c", script}}}}, {"periodSeconds", 1}};
}

class ContainersIt : public StandInWorld {
 protected:
  // Returns the container's log without "Terminated", which the shell only sometimes prints when a
  // signal kills its background job.
  std::string log(const std::string& container = "main") {
    const std::string said = "Terminated\n";
    std::string text = nodes().log(ns_, "pod", container);
    for (std::size_t at = text.find(said); at != std::string::npos; at = text.find(said))
      text.erase(at, said.size());
    return text;
  }
  Json containerStatus(int number = 0) {
    const Json pod = get("pod", "pod");
    return pod["status"].value("containerStatuses", Json::array({Json::object()}))[number];
  }
  // Returns a pod with these containers and an emptyDir volume named "shared".
  Json sharing(const std::vector<Json>& containers) {
    const Json volume = {{"name", "shared"}, {"emptyDir", Json::object()}};
    return shellPod("pod", "",
                    {{"spec", {{"volumes", Json::array({volume})}, {"containers", containers}}}});
  }
  std::string sharedFile(const std::string& name) {
    return nodes().path(get("pod", "pod")["metadata"]["uid"], "shared", name);
  }
  static Json shared() {
    return {{"volumeMounts", Json::array({{{"name", "shared"}, {"mountPath", "/shared"}}})}};
  }
};

TEST_F(ContainersIt, ContainersStartInOrderAndSidecarsStopLast) {
  Json side = shared();
  side["restartPolicy"] = "Always";
  side["startupProbe"] = probe("test -e /shared/side");
  Json pod = sharing({shell("main",
                            std::string("echo main >> /shared/order; ") + kUntilTold +
                                "; echo main over >> /shared/order",
                            shared())});
  // The first init container fails once and is restarted.
  pod["spec"]["initContainers"] = Json::array(
      {shell("first",
             "echo first >> /shared/order; test -e /shared/once || { touch /shared/once; exit 3; }",
             shared()),
       shell("side",
             "exec 2>/dev/null; trap 'cat /shared/order; exit 0' TERM; echo side >> /shared/order;"
             "touch /shared/side; while :; do sleep 1000 & wait $!; done",
             side),
       shell("last", "echo last >> /shared/order", shared())});
  create(pod);
  ASSERT_TRUE(becomes("pod", "ready")) << get("pod", "pod")["status"].dump(1);
  EXPECT_EQ(get("pod", "pod")["status"]["initContainerStatuses"][0]["restartCount"], 1);
  ASSERT_TRUE(waitFor([&] { return log() == "up\n"; }, 60s));
  EXPECT_EQ(textOf(sharedFile("order")), "first\nfirst\nside\nlast\nmain\n");
  askToGo("pod");
  ASSERT_TRUE(becomes("pod", "gone"));
  EXPECT_EQ(log("side"), "first\nfirst\nside\nlast\nmain\nmain over\n");
}

TEST_F(ContainersIt, PreStopHooksRunConcurrentlyAndThenContainersStopInOrder) {
  const auto hooked = [](const std::string& name, const std::string& hook) {
    Json more = shared();
    more["lifecycle"]["preStop"]["exec"]["command"] = {"sh", "-c", hook};
    return shell(name, std::string(kUntilTold) + "; echo " + name + " | tee -a /shared/order",
                 more);
  };
  // The main container's hook ends only if the sidecar's hook runs concurrently. It then fails,
  // which must not block the termination.
  Json pod = sharing({hooked("main",
                             "until test -s /shared/order; do sleep 0.05; done;"
                             "echo main hook >> /shared/order; exit 1")});
  Json first = shell("first", std::string(kUntilTold) + "; cat /shared/order", shared());
  Json second = hooked("second", "echo second hook >> /shared/order");
  first["restartPolicy"] = second["restartPolicy"] = "Always";
  pod["spec"]["initContainers"] = Json::array({first, second});
  pod["spec"]["terminationGracePeriodSeconds"] = 600;
  create(pod);
  ASSERT_TRUE(waitFor([&] { return log() + log("first") + log("second") == "up\nup\nup\n"; }, 60s));
  askToGo("pod");
  ASSERT_TRUE(becomes("pod", "gone"));
  EXPECT_EQ(log("first"), "up\ntold\nsecond hook\nmain hook\nmain\nsecond\n");
}

TEST_F(ContainersIt, SigtermIsSentIfAPreStopHookOutlastsTheGracePeriod) {
  Json endless;
  endless["lifecycle"]["preStop"]["exec"]["command"] = {"sleep", "1000"};
  Json asleep;
  asleep["lifecycle"]["preStop"]["sleep"]["seconds"] = 1;
  Json pod = sharing({shell("main", kUntilTold, endless), shell("other", kUntilTold, asleep)});
  pod["spec"]["terminationGracePeriodSeconds"] = 1;
  create(pod);
  ASSERT_TRUE(waitFor([&] { return log() + log("other") == "up\nup\n"; }, 60s));
  askToGo("pod");
  ASSERT_TRUE(becomes("pod", "gone"));
  EXPECT_EQ(log() + log("other"), "up\ntold\nup\ntold\n");
}

TEST_F(ContainersIt, AnHttpPreStopHookIsCalledOnDeletion) {
  Json asked;
  asked["env"] = Json::array(
      {{{"name", "IP"}, {"valueFrom", {{"fieldRef", {{"fieldPath", "status.podIP"}}}}}}});
  asked["readinessProbe"] = {{"tcpSocket", {{"port", 7171}}}, {"periodSeconds", 1}};
  asked["lifecycle"]["preStop"]["httpGet"] = {{"port", 7171}, {"path", "/farewell"}};
  asked["securityContext"]["runAsUser"] = 1234;
  Json pod = sharing({shell(
      "main", "trap exit TERM; echo user $(id -u); python3 -m http.server -b $IP 7171 & wait",
      asked)});
  pod["spec"]["terminationGracePeriodSeconds"] = 600;
  create(pod);
  ASSERT_TRUE(becomes("pod", "ready")) << log();
  askToGo("pod");
  ASSERT_TRUE(becomes("pod", "gone"));
  EXPECT_THAT(log(), HasSubstr("GET /farewell"));
  EXPECT_THAT(log(), HasSubstr("user 1234"));
}

TEST_F(ContainersIt, ProbesControlReadinessAndRestarts) {
  Json probed = shared();
  probed["readinessProbe"] = probe("test -e /shared/ready");
  probed["readinessProbe"]["failureThreshold"] = 1;
  probed["livenessProbe"] = probe("test ! -e /shared/dead");
  probed["livenessProbe"]["failureThreshold"] = 1;
  create(sharing({shell("main", std::string("rm -f /shared/dead; ") + kUntilTold, probed)}));
  ASSERT_TRUE(waitFor([&] { return log() == "up\n"; }, 30s));
  EXPECT_TRUE(is("pod", "not ready"));
  const std::string ready = sharedFile("ready");
  std::ofstream(ready) << "yes";
  ASSERT_TRUE(becomes("pod", "ready"));
  std::filesystem::remove(ready);
  ASSERT_TRUE(becomes("pod", "not ready"));
  std::ofstream(ready) << "yes";
  ASSERT_TRUE(becomes("pod", "ready"));
  EXPECT_EQ(containerStatus()["restartCount"], 0);
  std::ofstream(sharedFile("dead")) << "yes";
  ASSERT_TRUE(waitFor([&] { return containerStatus().value("restartCount", 0) == 1; }, 30s));
  EXPECT_TRUE(becomes("pod", "ready"));
  EXPECT_EQ(log(), "up\ntold\nup\n");
}

TEST_F(ContainersIt, AFailedContainerIsRestarted) {
  create(shellPod("pod", "echo once more; exit 7"));
  ASSERT_TRUE(waitFor([&] { return containerStatus().value("restartCount", 0) >= 2; }, 30s));
  EXPECT_TRUE(waitFor(
      [&] {
        return containerStatus().value("/lastState/terminated/exitCode"_json_pointer, 0) == 7;
      },
      10s))
      << containerStatus().dump(1);
  EXPECT_EQ(get("pod", "pod")["status"]["phase"], "Running");
}

TEST_F(ContainersIt, WithRestartPolicyNeverTheExitCodeDecidesThePodPhase) {
  create(shellPod("pod", "exit 0", {{"spec", {{"restartPolicy", "Never"}}}}));
  EXPECT_TRUE(becomes("pod", "Succeeded"));
  create(shellPod("other", "exit 1", {{"spec", {{"restartPolicy", "Never"}}}}));
  EXPECT_TRUE(becomes("other", "Failed"));
  askToGo("pod");
  EXPECT_TRUE(becomes("pod", "gone"));
}

TEST_F(ContainersIt, AContainerThatIgnoresSigtermIsKilledAfterTheGracePeriod) {
  create(shellPod("pod", "trap 'echo deaf' TERM; echo up; while :; do sleep 1000 & wait $!; done",
                  {{"spec", {{"terminationGracePeriodSeconds", 2}}}}));
  ASSERT_TRUE(waitFor([&] { return log() == "up\n"; }, 30s));
  const auto begin = std::chrono::steady_clock::now();
  askToGo("pod");
  ASSERT_TRUE(becomes("pod", "gone"));
  EXPECT_GE(std::chrono::steady_clock::now() - begin, 1900ms);
  EXPECT_THAT(log(), HasSubstr("deaf"));
}

TEST_F(ContainersIt, AnImageChangeRestartsTheContainerOnce) {
  // The container delays its exit, so that the test can change the pod during the restart.
  Json main = shell("main",
                    "exec 2>/dev/null; told=; trap 'told=yes; echo told' TERM; echo up;"
                    "while test -z $told || ! test -e /shared/go; do sleep 0.1 & wait $!; done",
                    shared());
  main["volumeMounts"].push_back({{"name", "about"}, {"mountPath", "/about"}});
  Json pod = sharing({main});
  const Json labels = {{"path", "labels"}, {"fieldRef", {{"fieldPath", "metadata.labels"}}}};
  pod["spec"]["volumes"].push_back(
      {{"name", "about"}, {"downwardAPI", {{"items", Json::array({labels})}}}});
  create(pod);
  ASSERT_TRUE(waitFor([&] { return log() == "up\n"; }, 30s));
  const Json before = get("pod", "pod");
  ASSERT_EQ(cluster_.kubectl({"set", "image", "pod/pod", "main=shell:2", "-n", ns_}).exit_code, 0);
  ASSERT_TRUE(waitFor([&] { return log() == "up\ntold\n"; }, 30s));
  ASSERT_EQ(cluster_.kubectl({"label", "pod", "pod", "-n", ns_, "color=blue"}).exit_code, 0);
  const std::string uid = before["metadata"]["uid"];
  const std::string about = nodes().path(uid, "about", "labels");
  ASSERT_TRUE(waitFor([&] { return textOf(about) == "color=\"blue\""; }, 60s));
  std::ofstream(sharedFile("go")) << "yes";
  ASSERT_TRUE(waitFor(
      [&] { return containerStatus().value("image", "") == "shell:2" && is("pod", "ready"); },
      30s));
  const Json after = get("pod", "pod");
  EXPECT_EQ(after["metadata"]["uid"], uid);
  EXPECT_EQ(after["status"]["podIP"], before["status"]["podIP"]);
  EXPECT_NE(containerStatus()["imageID"], before["status"]["containerStatuses"][0]["imageID"]);
  askToGo("pod");
  ASSERT_TRUE(becomes("pod", "gone"));
  // The label change must not have caused another restart.
  EXPECT_EQ(log(), "up\ntold\nup\ntold\n");
}

TEST_F(ContainersIt, AProjectedVolumeProvidesPodLabelsAndAValidToken) {
  ASSERT_EQ(cluster_.kubectl({"create", "serviceaccount", "member", "-n", ns_}).exit_code, 0);
  const Json sources = Json::array(
      {{{"serviceAccountToken",
         {{"path", "token"}, {"audience", "readers"}, {"expirationSeconds", 3600}}}},
       {{"downwardAPI",
         {{"items", Json::array({{{"path", "labels"},
                                  {"fieldRef", {{"fieldPath", "metadata.labels"}}}}})}}}}});
  const Json main =
      shell("main", kUntilTold,
            {{"volumeMounts", Json::array({{{"name", "about"}, {"mountPath", "/about"}}})}});
  create(shellPod("pod", "",
                  {{"metadata", {{"labels", {{"color", "red"}}}}},
                   {"spec",
                    {{"serviceAccountName", "member"},
                     {"containers", Json::array({main})},
                     {"volumes", Json::array({{{"name", "about"},
                                               {"projected", {{"sources", sources}}}}})}}}}));
  ASSERT_TRUE(becomes("pod", "ready"));
  const std::string uid = get("pod", "pod")["metadata"]["uid"];
  EXPECT_EQ(textOf(nodes().path(uid, "about", "labels")), "color=\"red\"");
  const Json review = {
      {"apiVersion", "authentication.k8s.io/v1"},
      {"kind", "TokenReview"},
      {"spec",
       {{"token", textOf(nodes().path(uid, "about", "token"))}, {"audiences", {"readers"}}}}};
  const auto answer = cluster_.kubectlWithInput({"create", "-f", "-", "-o", "json"}, review.dump());
  const Json status = Json::parse(answer.output).value("status", Json::object());
  EXPECT_EQ(status.value("authenticated", false), true) << answer.output;
  EXPECT_EQ(status["user"]["username"], "system:serviceaccount:" + ns_ + ":member");
  ASSERT_EQ(
      cluster_.kubectl({"label", "pod", "pod", "-n", ns_, "color=blue", "--overwrite"}).exit_code,
      0);
  EXPECT_TRUE(waitFor(
      [&] { return textOf(nodes().path(uid, "about", "labels")) == "color=\"blue\""; }, 10s));
}

TEST_F(ContainersIt, ASecretVolumeIsUpdatedWhenTheSecretChanges) {
  const auto secret = [&](const std::string& color) {
    return Json({{"apiVersion", "v1"},
                 {"kind", "Secret"},
                 {"metadata", {{"name", "colors"}, {"namespace", ns_}}},
                 {"stringData", {{"wall", color}, {"door", "green"}}}});
  };
  create(secret("red"));
  const Json main =
      shell("main", "cat /secret/wall; " + std::string(kUntilTold),
            {{"volumeMounts", Json::array({{{"name", "secret"}, {"mountPath", "/secret"}}})}});
  create(shellPod("pod", "",
                  {{"spec",
                    {{"containers", Json::array({main})},
                     {"volumes", Json::array({{{"name", "secret"},
                                               {"secret", {{"secretName", "colors"}}}}})}}}}));
  ASSERT_TRUE(becomes("pod", "ready"));
  ASSERT_TRUE(waitFor([&] { return log() == "redup\n"; }, 30s)) << log();
  const std::string uid = get("pod", "pod")["metadata"]["uid"];
  EXPECT_EQ(textOf(nodes().path(uid, "secret", "door")), "green");
  ASSERT_EQ(cluster_.kubectlWithInput({"apply", "-f", "-"}, secret("blue").dump()).exit_code, 0);
  EXPECT_TRUE(waitFor([&] { return textOf(nodes().path(uid, "secret", "wall")) == "blue"; }, 10s));
}

TEST_F(ContainersIt, APodWithAnUnsupportedHookFailsWithAReason) {
  const Json more =
      shell("main", "true", {{"lifecycle", {{"postStart", {{"sleep", {{"seconds", 1}}}}}}}});
  create(shellPod("pod", "", {{"spec", {{"containers", Json::array({more})}}}}));
  ASSERT_TRUE(becomes("pod", "Failed"));
  EXPECT_THAT(get("pod", "pod")["status"].value("message", ""), HasSubstr("lifecycle"));
}

}  // namespace
}  // namespace stowage::testing
