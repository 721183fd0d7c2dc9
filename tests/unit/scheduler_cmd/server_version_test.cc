// Tests how the response of /version is parsed, and when the scheduler switches to the API servers'
// new version.
#include "cmd/scheduler/config/server_version.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stowage::scheduler_cmd {
namespace {

using namespace std::chrono_literals;
using ::testing::HasSubstr;

TEST(ServerVersion, IsParsedFromTheResponse) {
  const auto version = readServerVersion(
      R"({"major":"1","minor":"36","gitVersion":"v1.36.3","goVersion":"go1.26"})");
  ASSERT_TRUE(version);
  EXPECT_EQ(version->minors, (ServerMinors{36, 36}));
  EXPECT_EQ(version->name, "v1.36.3");
}

TEST(ServerVersion, AcceptsAPlusAfterTheMinorVersion) {
  const auto version = readServerVersion(R"({"major":"1","minor":"37+"})");
  ASSERT_TRUE(version);
  EXPECT_EQ(version->minors, (ServerMinors{37, 37}));
  EXPECT_EQ(version->name, "v1.37+");
}

TEST(ServerVersion, UsesEmulationMinorOnlyIfItIsOlder) {
  const auto with = [](const std::string& emulation) {
    return readServerVersion(R"({"major":"1","minor":"37","emulationMinor":)" + emulation + "}");
  };
  EXPECT_EQ(with(R"("36")")->minors, (ServerMinors{37, 36}));
  EXPECT_EQ(with(R"("36")")->name, "v1.37 and emulates 1.36");
  for (const char* other : {R"("37")", R"("38")", R"("")", R"("-1")", R"("x")", "36", "null"})
    EXPECT_EQ(with(other)->minors, (ServerMinors{37, 37})) << other;
}

TEST(ServerVersion, AMalformedResponseIsAnError) {
  for (const char* answer :
       {"", "<html>", "[]", "{}", R"({"major":"2","minor":"0"})", R"({"major":"1","minor":"x"})",
        R"({"major":"1","minor":"-3"})", R"({"major":"1","minor":"99999999999"})",
        R"({"major":1,"minor":36})", R"({"major":"1","minor":null})"}) {
    const auto version = readServerVersion(answer);
    ASSERT_FALSE(version) << answer;
    EXPECT_THAT(version.error().message(), HasSubstr("no version of Kubernetes 1"));
  }
}

class VersionChoiceTest : public ::testing::Test {
 protected:
  // Reports one version every ten seconds. Returns how often the chosen version changed.
  int answers(const std::vector<int>& minors) {
    int changes = 0;
    for (const int minor : minors) {
      now_ += 10s;
      changes += choice_.answered({minor, minor}, now_) ? 1 : 0;
    }
    return changes;
  }
  static std::vector<int> times(std::size_t count, int minor) {
    return std::vector<int>(count, minor);
  }

  VersionChoice choice_{5min};
  base::SteadyTime now_{1h};
};

TEST_F(VersionChoiceTest, TheFirstVersionIsAdoptedImmediately) {
  EXPECT_FALSE(choice_.followed());
  EXPECT_EQ(answers({36}), 1);
  EXPECT_EQ(choice_.followed(), (ServerMinors{36, 36}));
  EXPECT_EQ(answers(times(100, 36)), 0);
}

TEST_F(VersionChoiceTest, KeepsTheOldVersionWhileAnyServerStillReportsIt) {
  answers({36});
  for (int i = 0; i < 20; ++i) {
    EXPECT_EQ(answers(times(30, 37)), 0) << "290 s of 1.37 alone";
    EXPECT_EQ(answers({36}), 0);
  }
  EXPECT_EQ(choice_.followed(), (ServerMinors{36, 36}));
}

TEST_F(VersionChoiceTest, SwitchesOnceAfterOnlyTheNewVersionWasSeenForTheWholeDelay) {
  answers({36, 37, 36, 37, 37, 36});
  EXPECT_EQ(answers(times(30, 37)), 0);
  EXPECT_EQ(answers(times(1, 37)), 1);
  EXPECT_EQ(choice_.followed(), (ServerMinors{37, 37}));
  EXPECT_EQ(answers(times(100, 37)), 0);
}

TEST_F(VersionChoiceTest, SwitchesAfterTheSameDelayOnADowngrade) {
  answers({37});
  EXPECT_EQ(answers(times(30, 36)), 0);
  EXPECT_EQ(answers({36}), 1);
  EXPECT_EQ(choice_.followed(), (ServerMinors{36, 36}));
}

TEST_F(VersionChoiceTest, AThirdVersionRestartsTheDelay) {
  answers({35});
  answers(times(20, 36));
  EXPECT_EQ(answers(times(30, 37)), 0);
  EXPECT_EQ(answers({37}), 1);
  EXPECT_EQ(choice_.followed(), (ServerMinors{37, 37}));
}

// During the gap, some API servers may still have run the old version.
TEST_F(VersionChoiceTest, ALongGapBetweenResponsesRestartsTheDelay) {
  answers({36});
  answers(times(20, 37));
  now_ += 10min;
  EXPECT_EQ(answers(times(30, 37)), 0);
  EXPECT_EQ(answers({37}), 1);
}

}  // namespace
}  // namespace stowage::scheduler_cmd
