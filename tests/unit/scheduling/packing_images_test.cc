// Among nodes of equal cost, Packing prefers the one that has the pod's large images.
#include "unit/scheduling/packing_cluster.h"

namespace stowage::testing {
namespace {

class PackingImages : public PackingCluster {
 protected:
  static NodeBuilder withModel(const std::string& name, int cores) {
    return sized(name, cores).image("docker.io/team/model:1", std::int64_t{12} << 30);
  }
  static PodBuilder server() { return wanting(1000).image("team/model:1"); }
};

TEST_F(PackingImages, AnEmptyNodeWithTheImageWinsInAnyZone) {
  add(sized("a", 8).zone("a").allocatable(kGpu, "1"));
  add(withModel("b", 8).zone("b").allocatable(kGpu, "1"));
  EXPECT_EQ(deploy(1, server().request(kGpu, "1")), (PodsByNode{{"b", 1}}));
}

TEST_F(PackingImages, AUsedNodeWithTheImageWinsOverAnEqualOne) {
  add(sized("a", 8));
  add(withModel("b", 8));
  for (const char* node : {"a", "b"}) run(2000, node);
  EXPECT_EQ(place(1, server()), (PodsByNode{{"b", 1}}));
}

TEST_F(PackingImages, TheImageNeverOutweighsAHigherCost) {
  add(withModel("large", 16));
  add(sized("small", 8));
  EXPECT_EQ(place(1, server()), (PodsByNode{{"small", 1}}));
  add(withModel("equal", 8));
  EXPECT_EQ(place(1, server()), (PodsByNode{{"small", 1}}));
}

TEST_F(PackingImages, TheImageDoesNotOutweighTheSpreadingOfReplicas) {
  add(withModel("a", 8));
  add(sized("b", 8));
  harness().add(wanting(1000, "other").owner("ReplicaSet", "other").node("b"));
  harness().add(wanting(1000, "first").owner("ReplicaSet", "model").node("a"));
  harness().add(wanting(1000, "second").image("team/model:1").owner("ReplicaSet", "model"));
  harness().settle();
  EXPECT_EQ(harness().boundTo("second"), "b");
}

}  // namespace
}  // namespace stowage::testing
