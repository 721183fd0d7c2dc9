#include "statefulgroup/reconcile/dry_run.h"

#include <gtest/gtest.h>

#include "kubeapi/decode.h"

namespace stowage::statefulgroup {
namespace {

// The quota errors have the format of k8s.io/apiserver 1.36, resourcequota/controller.go.
TEST(DryRun, ANewPodFitsTheQuotaIfTheOldPodFreesEnough) {
  kubeapi::Decoder<kubeapi::Pod> decoder;
  const auto old = decoder.object(R"({"metadata": {"name": "db-0-1"}, "spec": {
      "overhead": {"cpu": "100m"},
      "containers": [{"name": "a", "resources": {"requests": {"cpu": "1", "memory": "1Gi"},
                                                 "limits": {"memory": "2Gi"}}}]}})");
  ASSERT_TRUE(old.has_value());
  const auto fits = [&](const char* amounts) {
    return fitsQuotaInsteadOf(
        **old, std::string("pods \"db-0-1\" is forbidden: exceeded quota: small, ") + amounts);
  };
  EXPECT_TRUE(fits("requested: pods=1, used: pods=3, limited: pods=3"));
  EXPECT_FALSE(fits("requested: pods=1, used: pods=4, limited: pods=3"));
  EXPECT_TRUE(
      fits("requested: requests.cpu=1100m, used: requests.cpu=3300m, limited: "
           "requests.cpu=3300m"));
  EXPECT_FALSE(fits("requested: cpu=1200m, used: cpu=3300m, limited: cpu=3300m"));
  EXPECT_TRUE(
      fits("requested: limits.memory=3Gi,pods=1, used: limits.memory=6Gi,pods=3, limited: "
           "limits.memory=7Gi,pods=3"));
  EXPECT_FALSE(
      fits("requested: limits.memory=3Gi,pods=1, used: limits.memory=6Gi,pods=4, "
           "limited: limits.memory=7Gi,pods=3"));
  // An error message that cannot be parsed counts as fitting, so it does not delay the update.
  EXPECT_TRUE(fits("asked for: pods=1"));
  EXPECT_TRUE(fits("requested: pods, used: pods=3, limited: pods=3"));
}

}  // namespace
}  // namespace stowage::statefulgroup
