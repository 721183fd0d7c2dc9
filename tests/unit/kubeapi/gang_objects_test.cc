// Tests the decoding of the Job and ResourceQuota fields that gang scheduling uses.
#include <gtest/gtest.h>

#include "kubeapi/decode.h"
#include "kubeapi/resource_quota.h"
#include "kubeapi/workload_controller.h"

namespace stowage::kubeapi {
namespace {

TEST(GangObjects, AJobCountsItsFailedIndexes) {
  const auto count = [](const std::string& indexes) {
    return Decoder<WorkloadController>()
        .object(R"({"metadata":{"name":"a"},"status":{"failedIndexes":")" + indexes + R"("}})")
        .value()
        ->job.failed_indexes;
  };
  EXPECT_EQ(count(""), 0);
  EXPECT_EQ(count("1,3-5,7"), 5);
  EXPECT_EQ(count("5-3,x,2"), 1);
}

TEST(GangObjects, AQuotaKeepsItsAmountsAndWhetherItIsScoped) {
  const auto read = [](const std::string& more) {
    return Decoder<ResourceQuota>()
        .object(
            R"({"metadata":{"name":"a"},"status":{"used":{"pods":"3"}},"spec":{"hard":{"pods":"5"})" +
            more + "}}")
        .value();
  };
  EXPECT_EQ(read("")->hard.at(0).second.toString(), "5");
  EXPECT_EQ(read("")->used.at(0).second.toString(), "3");
  EXPECT_FALSE(read("")->scoped);
  EXPECT_TRUE(read(R"(,"scopes":["BestEffort"])")->scoped);
  EXPECT_TRUE(read(R"(,"scopeSelector":{})")->scoped);
}

}  // namespace
}  // namespace stowage::kubeapi
