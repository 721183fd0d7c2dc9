// Tests for storing the rebalancer's history and reading it in the next leader.
#include "rebalancing/history.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/text.h"

namespace stowage::rebalancing {
namespace {

using namespace std::chrono_literals;

// Later versions must still be able to read this format.
constexpr std::string_view kStoredHistory =
    R"({"evictions":{"2030-01-01T00:01:00Z":2},"failed":"2030-01-01T00:10:30Z",)"
    R"("nodes":{"a":{"level":3,"until":"2030-01-01T00:40:30Z","why":"late"}},)"
    R"("open":[{"controller":{"apiVersion":"apps/v1","kind":"ReplicaSet","name":"web-1","uid":"r"},)"
    R"("failure":"late","namespace":"shop",)"
    R"("parent":{"apiVersion":"apps/v1","kind":"Deployment","name":"web","uid":"d"},)"
    R"("pod":"web-1-x","pods":2,"since":"2030-01-01T00:00:30Z","uid":"p",)"
    R"("workload":"Deployment shop/web"}],)"
    R"("recent":[{"controller":{"apiVersion":"apps/v1","kind":"StatefulSet","name":"db","uid":"s"},)"
    R"("namespace":"shop","pod":"db-0","pods":3,"replacement":"db-0","replacementUid":"n",)"
    R"("since":"2030-01-01T00:00:30Z","uid":"o","until":"2030-01-01T00:11:00Z",)"
    R"("workload":"StatefulSet shop/db"}],"workloads":{}})";

TEST(History, KeepsEveryFieldWhenReadAndWrittenAgain) {
  const History history = historyFromJson(kStoredHistory).value();
  EXPECT_EQ(history.open.at(0).workload.parent.uid, "d");
  EXPECT_EQ(history.evictionsOfLastHour(), 2U);
  EXPECT_EQ(historyJson(history), kStoredHistory);
}

TEST(History, MergingIgnoresDuplicatesAndLimitsFutureTimestamps) {
  const base::WallTime now = *base::parseTime("2029-01-01T00:00:00Z");
  History history;
  for (int i = 0; i < 2; ++i) history.merge(historyFromJson(kStoredHistory).value(), now);
  ASSERT_EQ(history.open.size(), 1U);
  EXPECT_EQ(history.open[0].since, now);
  EXPECT_EQ(history.recent.size(), 1U);
  EXPECT_EQ(history.evictionsOfLastHour(), 2U);
  EXPECT_EQ(history.nodes.at("a").until, now + Backoff::kMaxDelay);
  history.forgetOld(now + 61min);
  EXPECT_EQ(history.evictionsOfLastHour(), 0U);
}

TEST(History, StaysSmallInALargeCluster) {
  History history;
  const base::WallTime now{1000h};
  for (int i = 0; i < 5000; ++i) {
    history.nodes[std::to_string(i)].raise(3, std::string(2000, 'x'), 10min, now + i * 1s);
    ++history.evictionsAt(now + i * 500ms);
  }
  const std::string json = historyJson(history);
  EXPECT_LT(json.size(), 50'000U);
  const History read = historyFromJson(json).value();
  EXPECT_TRUE(read.nodes.contains("4999"));
  EXPECT_EQ(read.evictionsOfLastHour(), 5000U);
}

TEST(History, ReportsDamagedJson) {
  for (const char* text : {"{", "[]", "{}", R"({"open":[1]})", R"({"open":[],"nodes":{"a":7}})"})
    EXPECT_THAT(historyFromJson(text).error().message(), ::testing::HasSubstr("damaged")) << text;
}

}  // namespace
}  // namespace stowage::rebalancing
