// A failed pod is removed from the cache immediately, and the handlers receive its final state.
#include "cmd/scheduler/watch/failed_pods.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "k8sclient/cache/object_cache.h"
#include "testing/builders/pod_builder.h"

namespace stowage::scheduler_cmd {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;
using testing::makePod;

struct Deletions final : k8sclient::CacheHandler<kubeapi::Pod> {
  void onDelete(const Object& last, bool /*final_state_unknown*/) override {
    seen.push_back(last->meta.name.str() + " " + last->status.phase.str());
  }
  std::vector<std::string> seen;
};

class FailedPodsTest : public ::testing::Test {
 protected:
  void SetUp() override { cache_.addHandler(deletions_); }
  static kubeapi::PodPtr pod(const char* name, const char* phase, const char* version) {
    return makePod(name).node("n").phase(phase).resourceVersion(version);
  }

  k8sclient::ObjectCache<kubeapi::Pod> cache_;
  Deletions deletions_;
  FailedPods feed_{cache_};
};

TEST_F(FailedPodsTest, APodThatFailsIsDeletedWithItsLastState) {
  feed_.applied(pod("a", "Running", "1"));
  feed_.applied(pod("a", "Failed", "2"));
  feed_.applied(pod("a", "Failed", "3"));
  feed_.deleted(pod("a", "Failed", "4"));
  EXPECT_THAT(deletions_.seen, ElementsAre("a Failed"));
  EXPECT_EQ(cache_.size(), 0U);
}

TEST_F(FailedPodsTest, AListOmitsFailedPodsAndReportsNewlyFailedOnesAsDeleted) {
  feed_.replaced({pod("old", "Failed", "1"), pod("a", "Running", "2")}, {}, "2");
  EXPECT_THAT(deletions_.seen, IsEmpty());
  EXPECT_EQ(cache_.size(), 1U);
  feed_.replaced({pod("old", "Failed", "1"), pod("a", "Failed", "3")}, {}, "3");
  EXPECT_THAT(deletions_.seen, ElementsAre("a Failed"));
}

}  // namespace
}  // namespace stowage::scheduler_cmd
