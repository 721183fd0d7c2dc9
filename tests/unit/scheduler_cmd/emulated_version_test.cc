// Tests which version of kube-scheduler the scheduler emulates, and how it reports that version.
#include "cmd/scheduler/config/emulated_version.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>

#include "testing/api/scripted_api_client.h"
#include "testing/scheduling/recording_metric_sink.h"
#include "unit/scheduler_cmd/recorded_self_events.h"

namespace stowage::scheduler_cmd {
namespace {

using namespace std::chrono_literals;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Pair;
using ::testing::SizeIs;
using ::testing::UnorderedElementsAre;

class EmulatedVersionTest : public ::testing::Test {
 protected:
  EmulatedVersion make(const std::string& gates = "", std::optional<int> pinned = std::nullopt) {
    EmulatedVersion::Settings settings;
    settings.pinned = pinned;
    settings.gates = *config::FeatureGates::parse(gates);
    return {settings,
            api_,
            api_,
            [this](const kubeapi::SchedulerFeatures& features) { applied_.push_back(features); },
            events_.sink(),
            clock_,
            metrics_};
  }
  // Polls the API server every ten seconds for the given time. The server reports version `minor`.
  void answerFor(EmulatedVersion& version, int minor, base::Duration time, int emulated = 0) {
    const std::string text = std::to_string(minor);
    const std::string emulation = std::to_string(emulated == 0 ? minor : emulated);
    for (base::Duration passed{}; passed < time; passed += 10s) {
      api_.answer(R"({"major":"1","minor":")" + text + R"(","emulationMinor":")" + emulation +
                  R"(","gitVersion":"v1.)" + text + R"(.3"})");
      version.look({});
      clock_.advance(10s);
    }
  }
  std::vector<int> minors() const {
    std::vector<int> out;
    for (const auto& features : applied_) out.push_back(features.minor);
    return out;
  }
  // Returns the stage and the value that the metric shows for a feature gate.
  static std::pair<std::string, double> gate(const EmulatedVersion& version,
                                             const std::string& name) {
    for (const auto& [labels, value] : version.gates().series) {
      if (labels.at(0).second == name) return {labels.at(1).second, value};
    }
    return {"none", 0};
  }
  // Returns the notes of the events, keyed by reason so that their order does not matter.
  std::multimap<std::string, std::string> notes() {
    std::multimap<std::string, std::string> out;
    for (const auto& event : events_.written())
      out.emplace(std::string(event["reason"]), std::string(event["note"]));
    return out;
  }

  base::ManualClock clock_;
  testing::ScriptedApiClient api_;
  testing::RecordingMetricSink metrics_;
  RecordedSelfEvents events_;
  std::vector<kubeapi::SchedulerFeatures> applied_;
};

TEST_F(EmulatedVersionTest, MatchesTheApiServersVersion) {
  EmulatedVersion version = make();
  EXPECT_THAT(applied_, IsEmpty());
  answerFor(version, 36, 1min);
  EXPECT_THAT(minors(), ElementsAre(36));
  EXPECT_EQ(version.name(), "1.36");
  EXPECT_EQ(metrics_.value("stowage_emulated_minor_version"), 36);
  EXPECT_EQ(metrics_.value("stowage_server_minor_version"), 36);
  EXPECT_THAT(events_.written(), IsEmpty());
  EXPECT_EQ(api_.asked().front(), "GET /version");
}

TEST_F(EmulatedVersionTest, OpensNewConnectionsOnlyToConfirmANewVersion) {
  const auto reporting = [](const std::string& minor) {
    return [minor](const testing::AskedCall&, const std::stop_token&) {
      return R"({"major":"1","minor":")" + minor + R"("})";
    };
  };
  testing::ScriptedApiClient unpooled;
  EmulatedVersion version(
      {}, api_, unpooled, [](const kubeapi::SchedulerFeatures&) {}, events_.sink(), clock_,
      metrics_);
  const auto poll = [&](int times) {
    for (int i = 0; i < times; ++i) {
      version.look({});
      clock_.advance(10s);
    }
  };
  api_.otherwise(reporting("36"));
  poll(40);
  EXPECT_THAT(unpooled.calls(), IsEmpty());

  // The open connection leads to an upgraded server, while the others still run the old version.
  api_.otherwise(reporting("37"));
  unpooled.otherwise(reporting("36"));
  poll(40);
  EXPECT_EQ(version.name(), "1.36");

  unpooled.otherwise(reporting("37"));
  poll(40);
  EXPECT_EQ(version.name(), "1.37");
  const std::size_t opened = unpooled.calls().size();
  poll(40);
  EXPECT_THAT(unpooled.calls(), SizeIs(opened));
}

TEST_F(EmulatedVersionTest, ChangesOnceAfterAnUpgradeAndWritesAnEvent) {
  EmulatedVersion version = make();
  answerFor(version, 36, 10s);
  answerFor(version, 37, 5min);
  EXPECT_THAT(minors(), ElementsAre(36));
  EXPECT_EQ(metrics_.value("stowage_server_minor_version"), 37);
  answerFor(version, 37, 5min);
  EXPECT_THAT(minors(), ElementsAre(36, 37));
  EXPECT_EQ(applied_.back(), kubeapi::schedulerFeatures(37));
  const auto events = events_.written();
  ASSERT_THAT(events, SizeIs(1));
  EXPECT_EQ(events[0]["reason"], "KubernetesVersionChanged");
  EXPECT_EQ(events[0]["note"],
            "the API server is v1.37.3; the scheduler emulates kube-scheduler 1.37 from now on");
}

TEST_F(EmulatedVersionTest, FollowsABinaryUpgradeAndThenItsEmulatedVersionUpgrade) {
  EmulatedVersion version = make();
  answerFor(version, 36, 10s);
  answerFor(version, 37, 6min, 36);
  ASSERT_THAT(minors(), ElementsAre(36, 36));
  EXPECT_FALSE(applied_.back().volume_limit_scaling) << "a gate of 1.37";
  EXPECT_TRUE(applied_.back().repeats_bindings) << "no gate guards it";
  EXPECT_THAT(gate(version, "VolumeLimitScaling"), Pair("ALPHA", 0));
  EXPECT_EQ(metrics_.value("stowage_emulated_minor_version"), 36);
  EXPECT_EQ(metrics_.value("stowage_server_minor_version"), 37);
  answerFor(version, 37, 6min);
  EXPECT_EQ(applied_.back(), kubeapi::schedulerFeatures(37));
}

TEST_F(EmulatedVersionTest, MatchesTheKnownVersionThatANewerServerEmulates) {
  EmulatedVersion version = make();
  answerFor(version, 39, 10s, 38);
  EXPECT_THAT(applied_, ElementsAre(kubeapi::schedulerFeatures(38)));
  EXPECT_THAT(events_.written(), IsEmpty());
}

TEST_F(EmulatedVersionTest, IsTheNewestKnownVersionIfTheServerIsNewer) {
  EmulatedVersion version = make();
  answerFor(version, 39, 10s);
  EXPECT_THAT(minors(), ElementsAre(38));
  EXPECT_EQ(metrics_.value("stowage_server_minor_version"), 39);
  const auto events = events_.written();
  ASSERT_THAT(events, SizeIs(1));
  EXPECT_EQ(events[0]["reason"], "KubernetesVersionUnsupported");
  EXPECT_EQ(events[0]["type"], "Warning");
  EXPECT_EQ(events[0]["note"],
            "the API server is v1.39.3; the scheduler emulates kube-scheduler 1.38, the newest "
            "version that it knows");
}

TEST_F(EmulatedVersionTest, IsTheOldestKnownVersionIfTheServerIsOlder) {
  EmulatedVersion version = make();
  answerFor(version, 33, 10s);
  EXPECT_THAT(minors(), ElementsAre(35));
  const auto events = events_.written();
  ASSERT_THAT(events, SizeIs(1));
  EXPECT_THAT(std::string(events[0]["note"]), HasSubstr("the oldest version that it knows"));
}

TEST_F(EmulatedVersionTest, IsTheOldestKnownVersionWithoutAWarningOnKubernetes134) {
  EmulatedVersion version = make();
  answerFor(version, 34, 10s);
  EXPECT_THAT(minors(), ElementsAre(35));
  EXPECT_THAT(events_.written(), IsEmpty()) << "the server is supported";
}

TEST_F(EmulatedVersionTest, WaitsForAnApiServerThatHasNotLoadedItsRbacRolesYet) {
  EmulatedVersion version = make();
  api_.fail(testing::apiError(403, "Forbidden", "no access to /version"));
  version.look({});
  EXPECT_THAT(minors(), IsEmpty());
  answerFor(version, 36, 10s);
  EXPECT_THAT(minors(), ElementsAre(36));
  EXPECT_THAT(events_.written(), IsEmpty());
}

TEST_F(EmulatedVersionTest, IsTheNewestKnownVersionIfTheVersionRequestIsForbidden) {
  EmulatedVersion version = make();
  api_.fail(testing::apiError(403, "Forbidden", "no access to /version"));
  version.look({});
  clock_.advance(31s);
  api_.fail(testing::apiError(403, "Forbidden", "no access to /version"));
  version.look({});
  EXPECT_THAT(minors(), ElementsAre(38));
  answerFor(version, 36, 10s);
  EXPECT_THAT(minors(), ElementsAre(38, 36)) << "the first answer counts at once";
  EXPECT_THAT(notes(),
              Contains(Pair("KubernetesVersionUnknown", HasSubstr("no access to /version"))));
}

TEST_F(EmulatedVersionTest, IsTheNewestKnownVersionIfTheServerStaysUnreachableAtStartup) {
  EmulatedVersion version = make();
  for (int i = 0; i < 4; ++i) {
    EXPECT_THAT(applied_, IsEmpty());
    api_.fail(testing::unreachable());
    version.look({});
    clock_.advance(10s);
  }
  EXPECT_THAT(minors(), ElementsAre(38));
  answerFor(version, 36, 10s);
  EXPECT_THAT(minors(), ElementsAre(38, 36));
  api_.fail(testing::unreachable());
  version.look({});
  EXPECT_THAT(minors(), SizeIs(2)) << "an outage changes nothing";
}

TEST_F(EmulatedVersionTest, CanBePinned) {
  EmulatedVersion version = make("VolumeLimitScaling=true", 36);
  version.start();
  EXPECT_THAT(minors(), ElementsAre(36));
  EXPECT_TRUE(applied_[0].volume_limit_scaling);
  EXPECT_EQ(version.name(), "1.36");
  EXPECT_THAT(api_.asked(), IsEmpty());
}

TEST_F(EmulatedVersionTest, PollsTheApiServerOnceStarted) {
  api_.otherwise([](const testing::AskedCall&, const std::stop_token&) {
    return R"({"major":"1","minor":"36"})";
  });
  EmulatedVersion version = make();
  version.start();
  for (std::size_t calls = 1; calls < 4; ++calls) {
    ASSERT_TRUE(api_.waitForCalls(calls));
    ASSERT_TRUE(clock_.waitForSleepers(1));
    clock_.advance(10s);
  }
  version.stop();
  EXPECT_THAT(minors(), ElementsAre(36));
}

TEST_F(EmulatedVersionTest, ExportsTheFeatureGatesOfTheEmulatedVersion) {
  EmulatedVersion version = make("AllAlpha=true");
  answerFor(version, 36, 10s);
  EXPECT_THAT(gate(version, "VolumeLimitScaling"), Pair("ALPHA", 1));
  EXPECT_THAT(gate(version, "NodeDeclaredFeatures"), Pair("BETA", 1));
  EXPECT_THAT(gate(version, "SchedulerAsyncAPICalls"), Pair("BETA", 0));
  answerFor(version, 37, 6min);
  EXPECT_THAT(gate(version, "NodeDeclaredFeatures"), Pair("", 1));
  EXPECT_THAT(gate(version, "SchedulerQueueingHints"), Pair("none", 0));
}

TEST_F(EmulatedVersionTest, IgnoresAFeatureGateThatTheNewVersionRemovesOrLocks) {
  EmulatedVersion version = make("SchedulerQueueingHints=true,HostnameOverride=false");
  answerFor(version, 36, 10s);
  EXPECT_THAT(gate(version, "HostnameOverride"), Pair("BETA", 0));
  answerFor(version, 37, 6min);
  EXPECT_THAT(gate(version, "HostnameOverride"), Pair("", 1));
  EXPECT_THAT(notes(), UnorderedElementsAre(
                           Pair("KubernetesVersionChanged", HasSubstr("kube-scheduler 1.37")),
                           Pair("FeatureGateIgnored",
                                "--feature-gates: HostnameOverride cannot be false: Kubernetes "
                                "1.37 locks it to true; "
                                "Kubernetes 1.37 has no feature gate SchedulerQueueingHints")));
}

}  // namespace
}  // namespace stowage::scheduler_cmd
