// Tests how the client behaves on a real kube-apiserver when other clients write the same objects.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <thread>

#include "k8sclient/config/sessions.h"
#include "k8sclient/lease/leader_election.h"
#include "k8sclient/rest/rest_api_client.h"
#include "k8sclient/transport/cpprest_transport.h"
#include "testing/controlplane/control_plane.h"

namespace stowage::testing {
namespace {

using namespace std::chrono_literals;
using k8sclient::PatchType;
using nlohmann::json;

class ObjectsOfOthers : public ::testing::Test {
 protected:
  static void SetUpTestSuite() { k8sclient::initializeCpprest(2); }
  void SetUp() override {
    ns_ = cluster_.namespaceForTest();
    auto config = k8sclient::loadKubeconfig({cluster_.adminKubeconfig()}, true);
    ASSERT_TRUE(config) << config.error().toString();
    auto sessions = k8sclient::ConfigSessions::open(*config, clock_);
    ASSERT_TRUE(sessions) << sessions.error().toString();
    api_ = std::make_unique<k8sclient::RestApiClient>(std::move(*sessions), clock_,
                                                      base::nullMetricSink());
  }
  void create(const json& object) {
    const auto result = cluster_.kubectlWithInput({"create", "-f", "-"}, object.dump());
    ASSERT_EQ(result.exit_code, 0) << result.output;
  }

  ControlPlane& cluster_ = ControlPlane::instance();
  base::SystemClock clock_;
  std::string ns_;
  std::unique_ptr<k8sclient::RestApiClient> api_;
};

TEST_F(ObjectsOfOthers, APatchWithTheWrongUidIsReportedAsAUidMismatch) {
  const json meta = {{"name", "a"}, {"namespace", ns_}};
  create({{"apiVersion", "v1"},
          {"kind", "Pod"},
          {"metadata", meta},
          {"spec",
           {{"schedulerName", "nobody"},
            {"containers", json::array({{{"name", "c"}, {"image", "example.test/x"}}})}}}});
  create({{"apiVersion", "v1"},
          {"kind", "PersistentVolumeClaim"},
          {"metadata", meta},
          {"spec",
           {{"accessModes", {"ReadWriteOnce"}},
            {"resources", {{"requests", {{"storage", "1Gi"}}}}}}}});
  const json of_another = {
      {"metadata",
       {{"uid", "11111111-2222-3333-4444-555555555555"}, {"annotations", {{"a", "b"}}}}},
      {"status", {{"nominatedNodeName", "n1"}}}};
  const auto patch = [&](const char* plural, const char* subresource, PatchType type,
                         const json& body) {
    return api_->patch(k8sclient::resourcePath({"", "v1", plural}, ns_, "a", subresource), type,
                       body.dump(), {}, {});
  };
  for (const auto& [plural, subresource, type] :
       {std::tuple("pods", "status", PatchType::kStrategicMerge),
        std::tuple("pods", "", PatchType::kMerge),
        std::tuple("persistentvolumeclaims", "", PatchType::kMerge)}) {
    const auto answer = patch(plural, subresource, type, of_another);
    ASSERT_FALSE(answer) << plural;
    EXPECT_TRUE(answer.error().isUidMismatch()) << answer.error().toStatus().toString();
  }
  const auto invalid = patch("pods", "", PatchType::kMerge, {{"spec", {{"containers", nullptr}}}});
  ASSERT_FALSE(invalid);
  EXPECT_EQ(invalid.error().http_status, 422);
  EXPECT_FALSE(invalid.error().isUidMismatch()) << invalid.error().message;
}

TEST_F(ObjectsOfOthers, ALeaderKeepsTheFieldsThatOthersWriteToItsLease) {
  const k8sclient::LeaseOptions options{ns_, "test", "me", 4s, 2s, 200ms};
  k8sclient::LeaderCallbacks callbacks;
  callbacks.onStarted = [&](const std::stop_token& stop) { clock_.sleepFor(1h, stop); };
  callbacks.onLost = [] {};
  k8sclient::LeaderElector elector(options, callbacks, *api_, clock_, 1, base::nullMetricSink());
  std::jthread leading([&](const std::stop_token& stop) { elector.run(stop); });
  ASSERT_TRUE(waitFor([&] { return elector.isLeader(); }, 15s));

  const std::string path =
      k8sclient::resourcePath({"coordination.k8s.io", "v1", "leases"}, ns_, "test");
  const auto read = [&] { return json::parse(*api_->get(path, {}, {})); };
  const json marks = {
      {"annotations", {{"team", "x"}}},
      {"labels", {{"backup", "yes"}}},
      {"finalizers", {"example.com/kept"}},
      {"ownerReferences", json::array({{{"apiVersion", "v1"},
                                        {"kind", "Namespace"},
                                        {"name", ns_},
                                        {"uid", "11111111-2222-3333-4444-555555555555"}}})}};
  ASSERT_TRUE(api_->patch(path, PatchType::kMerge, json{{"metadata", marks}}.dump(), {}, {}));
  const std::string before = read()["spec"]["renewTime"];
  json after;
  ASSERT_TRUE(waitFor(
      [&] {
        after = read();
        return after["spec"]["renewTime"] != before;
      },
      15s));
  for (const auto& [key, value] : marks.items()) EXPECT_EQ(after["metadata"][key], value) << key;
  leading.request_stop();
  leading.join();
  after = read();
  EXPECT_EQ(after["spec"]["holderIdentity"], "") << "released";
  for (const auto& [key, value] : marks.items()) EXPECT_EQ(after["metadata"][key], value) << key;
  EXPECT_TRUE(api_->patch(path, PatchType::kMerge, R"({"metadata":{"finalizers":null}})", {}, {}));
}

}  // namespace
}  // namespace stowage::testing
