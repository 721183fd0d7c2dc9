// The cache keeps a succeeded pod only if it belongs to a gang (pods scheduled all or nothing).
#include "cmd/scheduler/watch/succeeded_members.h"

#include <gtest/gtest.h>

#include "k8sclient/cache/object_cache.h"
#include "testing/builders/pod_builder.h"

namespace stowage::scheduler_cmd {
namespace {

TEST(SucceededMembersTest, APodThatLeavesItsGangIsReportedAsADeletedMember) {
  struct LastDeletion final : k8sclient::CacheHandler<kubeapi::Pod> {
    void onDelete(const Object& last, bool /*final_state_unknown*/) override { pod = last; }
    kubeapi::PodPtr pod;
  } deletion;
  k8sclient::ObjectCache<kubeapi::Pod> cache;
  cache.addHandler(deletion);
  SucceededMembers feed(cache);
  const kubeapi::PodPtr member =
      testing::makePod("a").owner("Job", "g").annotation("stowage.dev/min-count", "2");
  feed.replaced({member, testing::makePod("b").build()}, {}, "1");
  feed.applied(testing::makePod("c"));
  EXPECT_EQ(cache.size(), 1U);
  feed.applied(testing::makePod("a"));
  EXPECT_EQ(deletion.pod, member);
}

}  // namespace
}  // namespace stowage::scheduler_cmd
