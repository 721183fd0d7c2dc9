// Tests that the readable fields of an undecodable object are kept. Otherwise the resources that
// the object uses would appear to be free.
#include <gtest/gtest.h>

#include "k8sclient/cache/object_cache.h"
#include "k8sclient/watch/object_codec.h"
#include "kubeapi/pod.h"
#include "kubeapi/resource_claims.h"
#include "kubeapi/storage.h"

namespace stowage::k8sclient {
namespace {

// Delivers an undecodable object "a" with these fields through a list and a watch. Returns the
// cached object, or null if it was skipped.
template <typename T>
std::shared_ptr<const T> salvaged(const std::string& fields, bool salvages = true) {
  const std::string object = R"({"metadata": {"name": "a", "generation": "x"}, )" + fields + "}";
  ObjectCache<T> cache;
  TypedCodec<T> codec(cache, salvages);
  int reported = 0;
  EXPECT_TRUE(codec.stagePage(R"({"items": [)" + object + "]}", [&](auto, auto) { ++reported; }));
  EXPECT_EQ(reported, 1);
  codec.commitStage("1");
  const auto listed = cache.get("a");
  EXPECT_TRUE(codec.decode(R"({"type": "DELETED", "object": )" + object + "}").value().bad);
  codec.remove();
  EXPECT_EQ(cache.size(), 0U);
  EXPECT_TRUE(codec.decode(R"({"type": "ADDED", "object": )" + object + "}").value().bad);
  codec.apply();
  EXPECT_EQ(cache.get("a") == nullptr, listed == nullptr);
  return listed;
}

TEST(Salvage, ABoundPodKeepsItsRequestsAndAPendingPodIsSkipped) {
  const std::string containers =
      R"("containers": [{"resources": {"requests": {"cpu": "2", "memory": "much"}}}]})";
  const std::string bound = R"("spec": {"nodeName": "n", )" + containers;
  const auto pod = salvaged<kubeapi::Pod>(bound);
  ASSERT_NE(pod, nullptr);
  EXPECT_EQ(kubeapi::findResource(pod->spec.containers.at(0).requests, "cpu")->value(), 2);
  EXPECT_GT(kubeapi::findResource(pod->spec.containers.at(0).requests, "memory")->value(),
            1LL << 48);
  EXPECT_EQ(salvaged<kubeapi::Pod>(R"("spec": {)" + containers), nullptr);
  EXPECT_EQ(salvaged<kubeapi::Pod>(bound, false), nullptr);
}

TEST(Salvage, AResourceClaimKeepsItsAllocationAndCannotGetMoreDevices) {
  const auto claim = salvaged<kubeapi::ResourceClaim>(
      R"("status": {"allocation": {"devices": {"results": [{"device": "gpu-0"}]}}})");
  ASSERT_NE(claim, nullptr);
  EXPECT_EQ(claim->allocation->devices.at(0).id.device.view(), "gpu-0");
  EXPECT_TRUE(claim->spec.requests.at(0).alternatives.empty());
}

TEST(Salvage, AVolumeKeepsItsClaimAndFitsNoNode) {
  const auto volume = salvaged<kubeapi::PersistentVolume>(R"("spec": {"claimRef": {"name": "c"}})");
  ASSERT_NE(volume, nullptr);
  EXPECT_TRUE(volume->claim.has_value());
  EXPECT_FALSE(kubeapi::matches(volume->node_affinity.value(), {}, "n"));
  EXPECT_NE(salvaged<kubeapi::PersistentVolumeClaim>(R"("spec": {"volumeName": "v"})"), nullptr);
  EXPECT_EQ(salvaged<kubeapi::PersistentVolumeClaim>(R"("spec": {})"), nullptr);
}

}  // namespace
}  // namespace stowage::k8sclient
