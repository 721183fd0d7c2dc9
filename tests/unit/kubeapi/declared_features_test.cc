#include "kubeapi/declared_features.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "kubeapi/decode.h"

namespace stowage::kubeapi {
namespace {

PodPtr podOf(const std::string& spec) {
  Decoder<Pod> decoder;
  const auto pod = decoder.object(R"({"metadata":{"name":"p"},"spec":)" + spec + "}");
  EXPECT_TRUE(pod.has_value()) << spec;
  return pod.has_value() ? *pod : std::make_shared<const Pod>();
}

struct Case {
  const char* name;
  const char* spec;
  FeatureSet want;
};

TEST(DeclaredFeatures, AreInferredFromThePod) {
  const std::vector<Case> cases = {
      {"nothing special", R"({"containers":[{"name":"a"}]})", 0},
      {"a rule that restarts all containers",
       R"({"containers":[{"name":"a"},{"name":"b","restartPolicyRules":[{"action":"Restart"},
          {"action":"RestartAllContainers","exitCodes":{"operator":"In","values":[3]}}]}]})",
       kRestartAllContainersOnContainerExits},
      {"... of an init container",
       R"({"initContainers":[{"name":"i","restartPolicyRules":[{"action":"RestartAllContainers"}]}]})",
       kRestartAllContainersOnContainerExits},
      {"a rule that restarts one container",
       R"({"containers":[{"name":"a","restartPolicyRules":[{"action":"Restart"}]}]})", 0},
      {"bind mount options",
       R"({"containers":[{"name":"a","volumeMounts":[{"name":"x"},
          {"name":"v","bindMountOptions":["noexec"]}]}]})",
       kVolumeBindMountOptions},
      {"... that are none",
       R"({"initContainers":[{"name":"a","volumeMounts":[{"name":"v","bindMountOptions":[]}]}]})",
       0},
      {"rules that are null", R"({"containers":[{"name":"a","restartPolicyRules":null}]})", 0},
      {"host network in a user namespace of its own", R"({"hostNetwork":true,"hostUsers":false})",
       kUserNamespacesHostNetworkSupport},
      {"host network alone", R"({"hostNetwork":true})", 0},
      {"... with the host's users", R"({"hostNetwork":true,"hostUsers":true})", 0},
      {"... with users unset", R"({"hostNetwork":true,"hostUsers":null})", 0},
      {"a user namespace alone", R"({"hostUsers":false})", 0},
      {"both",
       R"({"hostUsers":false,"hostNetwork":true,"containers":[{"name":"a",
          "restartPolicyRules":[{"action":"RestartAllContainers"}]}]})",
       kUserNamespacesHostNetworkSupport | kRestartAllContainersOnContainerExits},
  };
  for (const Case& c : cases) {
    EXPECT_EQ(requiredFeatures(*podOf(c.spec), schedulerFeatures(37)), c.want) << c.name;
  }
}

TEST(DeclaredFeatures, FieldsOfTheWrongTypeMakeThePodUndecodable) {
  Decoder<Pod> decoder;
  const auto error_of = [&](const std::string& spec) {
    const auto pod = decoder.object(R"({"metadata":{"name":"p"},"spec":)" + spec + "}");
    return pod.has_value() ? std::string() : std::string(pod.error().message());
  };
  EXPECT_EQ(error_of(R"({"containers":[{"name":"a","restartPolicyRules":7}]})"),
            "spec.containers[0].restartPolicyRules: expected an array");
  EXPECT_EQ(error_of(R"({"hostUsers":"no"})"), "spec.hostUsers: expected true or false");
}

TEST(DeclaredFeatures, NodeFeaturesAreReadByNameAndUnknownOnesAreIgnored) {
  EXPECT_EQ(declaredFeatures({}), 0U);
  const std::vector<Symbol> names = {"GuaranteedQoSPodCPUResize",
                                     "RestartAllContainersOnContainerExits"};
  EXPECT_EQ(declaredFeatures(names), kRestartAllContainersOnContainerExits);
  const std::vector<Symbol> both = {"RestartAllContainersOnContainerExits",
                                    "UserNamespacesHostNetworkSupport"};
  EXPECT_EQ(declaredFeatures(both),
            kRestartAllContainersOnContainerExits | kUserNamespacesHostNetworkSupport);
}

}  // namespace
}  // namespace stowage::kubeapi
