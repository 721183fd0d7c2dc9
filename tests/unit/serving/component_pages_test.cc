#include "serving/component_pages.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

namespace stowage::serving {
namespace {

using namespace std::chrono_literals;
using ::testing::HasSubstr;
using Json = nlohmann::json;

constexpr const char* kStatusz = "application/json;v=v1beta1;g=config.k8s.io;as=Statusz";
constexpr const char* kFlagz = "application/json;v=v1beta1;g=config.k8s.io;as=Flagz";

HttpCall asking(const std::string& accept) {
  HttpCall call;
  call.method = "GET";
  call.accept = accept;
  return call;
}

class StatuszTest : public ::testing::Test {
 protected:
  HttpReply get(const std::string& accept) {
    ComponentStatus status;
    status.component = "stowage-scheduler";
    status.version = "0.1.0 (commit abc)";
    status.compiler = "g++ 12";
    if (!emulation_.empty()) status.emulation = [this] { return emulation_; };
    status.started = started_;
    status.paths = [] {
      return std::vector<std::string>{"/readyz", "/debug/queue", "/debug/cache", "/metrics/slis",
                                      "/metrics"};
    };
    return statuszHandler(std::move(status), clock_)(asking(accept));
  }

  std::string emulation_ = "1.36";
  base::WallTime started_{1'700'000'000s};
  base::ManualClock clock_{base::WallTime(1'700'000'000s + 26h + 3min + 9s)};
};

TEST_F(StatuszTest, TextHasTheFormatOfKubernetesComponents) {
  for (const char* accept : {"", "text/plain", "*/*", "application/json, */*"}) {
    const HttpReply reply = get(accept);
    EXPECT_EQ(reply.status, 200) << accept;
    EXPECT_EQ(reply.content_type, "text/plain; charset=utf-8");
    EXPECT_EQ(reply.body,
              "\nstowage-scheduler statusz\nWarning: this page is for people; its form may "
              "change.\n\n"
              "Started: Tue Nov 14 22:13:20 UTC 2023\nUp: 26 hr 03 min 09 sec\nCompiler: g++ 12\n"
              "Binary version: 0.1.0 (commit abc)\nEmulation version: 1.36\n"
              "Paths: /debug /metrics /readyz\n")
        << accept;
  }
}

TEST_F(StatuszTest, ReturnsJsonIfTheAcceptHeaderNamesTheStatuszKind) {
  const HttpReply reply = get(kStatusz);
  EXPECT_EQ(reply.status, 200);
  EXPECT_EQ(reply.content_type, "application/json");
  EXPECT_EQ(Json::parse(reply.body), Json({{"kind", "Statusz"},
                                           {"apiVersion", "config.k8s.io/v1beta1"},
                                           {"metadata", {{"name", "stowage-scheduler"}}},
                                           {"startTime", "2023-11-14T22:13:20Z"},
                                           {"uptimeSeconds", 26 * 3600 + 3 * 60 + 9},
                                           {"goVersion", ""},
                                           {"binaryVersion", "0.1.0 (commit abc)"},
                                           {"emulationVersion", "1.36"},
                                           {"paths", {"/debug", "/metrics", "/readyz"}}}));
}

TEST_F(StatuszTest, OmitsTheEmulationVersionIfThereIsNone) {
  emulation_ = "";
  EXPECT_THAT(get("").body, Not(HasSubstr("Emulation")));
  EXPECT_FALSE(Json::parse(get(kStatusz).body).contains("emulationVersion"));
}

TEST_F(StatuszTest, UptimeIsZeroIfTheClockWasSetBack) {
  started_ += 48h;
  EXPECT_THAT(get("").body, HasSubstr("Up: 0 hr 00 min 00 sec"));
}

TEST_F(StatuszTest, AnUnsupportedAcceptHeaderGets406WithTheSupportedTypes) {
  for (const char* accept : {"application/xml", "application/json", kFlagz}) {
    const HttpReply reply = get(accept);
    EXPECT_EQ(reply.status, 406) << accept;
    EXPECT_THAT(reply.body, HasSubstr("as=Statusz")) << accept;
  }
}

TEST(Flagz, ListsFlagsSortedByName) {
  const auto handler =
      flagzHandler("stowage-operator", {{"v", "2"}, {"kubeconfig", ""}, {"namespace", "shop"}});
  EXPECT_EQ(handler(asking("")).body,
            "\nstowage-operator flagz\nWarning: this page is for people; its form may "
            "change.\nkubeconfig=\nnamespace=shop\nv=2\n");
  const HttpReply object = handler(asking(kFlagz));
  EXPECT_EQ(Json::parse(object.body),
            Json({{"kind", "Flagz"},
                  {"apiVersion", "config.k8s.io/v1beta1"},
                  {"metadata", {{"name", "stowage-operator"}}},
                  {"flags", {{"kubeconfig", ""}, {"namespace", "shop"}, {"v", "2"}}}}));
  EXPECT_EQ(handler(asking(kStatusz)).status, 406);
}

// Command-line arguments can contain arbitrary bytes.
TEST(Flagz, JsonStaysValidIfAValueIsNotUtf8) {
  const auto handler = flagzHandler("x", {{"kubeconfig", "/a\xff\n"}});
  EXPECT_TRUE(Json::accept(handler(asking(kFlagz)).body));
}

}  // namespace
}  // namespace stowage::serving
