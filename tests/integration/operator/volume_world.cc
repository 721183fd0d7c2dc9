#include "integration/operator/volume_world.h"

#include <gmock/gmock.h>

namespace stowage::testing {

using namespace std::chrono_literals;

Json VolumeWorld::withVolume(const char* storage, const char* attributes_class) {
  return {{"volumeClaimTemplates",
           Json::array({{{"name", "data"},
                         {"spec",
                          {{"accessModes", {"ReadWriteOnce"}},
                           {"storageClassName", "expandable"},
                           {"volumeAttributesClassName", attributes_class},
                           {"resources", {{"requests", {{"storage", storage}}}}}}}}})}};
}

void VolumeWorld::makeVolumes(int volumes) {
  volumes_ = volumes;
  std::vector<Json> objects = {{{"apiVersion", "storage.k8s.io/v1"},
                                {"kind", "StorageClass"},
                                {"metadata", {{"name", "expandable"}}},
                                {"provisioner", "example.test/none"},
                                {"allowVolumeExpansion", true}}};
  for (int i = 0; i < volumes; ++i) {
    objects.push_back(
        {{"apiVersion", "v1"},
         {"kind", "PersistentVolume"},
         {"metadata", {{"name", ns_ + "-" + std::to_string(i)}}},
         {"spec",
          {{"capacity", {{"storage", "1Gi"}}},
           {"accessModes", {"ReadWriteOnce"}},
           {"storageClassName", "expandable"},
           {"volumeAttributesClassName", "slow"},
           {"persistentVolumeReclaimPolicy", "Retain"},
           {"csi",
            {{"driver", "example.test"}, {"volumeHandle", ns_ + "-" + std::to_string(i)}}}}}});
  }
  createAll(cluster_, objects);
}

void VolumeWorld::TearDown() {
  OperatorWorld::TearDown();
  (void)cluster_.kubectl({"delete", "storageclass", "expandable", "--ignore-not-found"});
  for (int i = 0; i < volumes_; ++i)
    (void)cluster_.kubectl(
        {"delete", "pv", ns_ + "-" + std::to_string(i), "--ignore-not-found", "--wait=false"});
}

Json VolumeWorld::claim(int ordinal) {
  return getObject(cluster_, {"pvc", "data-db-0-" + std::to_string(ordinal), "-n", ns_});
}

std::string VolumeWorld::claimUid(int ordinal) {
  const Json found = claim(ordinal);
  return found.is_object() ? found["metadata"]["uid"].get<std::string>() : "";
}

std::string VolumeWorld::requested(int ordinal) {
  return claim(ordinal)["spec"]["resources"]["requests"]["storage"];
}

void VolumeWorld::setVolume(int ordinal, const char* storage, const char* attributes_class) {
  setClaimStatus(ordinal, {{"capacity", {{"storage", storage}}},
                           {"currentVolumeAttributesClassName", attributes_class}});
}

void VolumeWorld::setClaimStatus(int ordinal, const Json& status) {
  const Json patch = {{"status", status}};
  const CommandResult done =
      cluster_.kubectl({"patch", "pvc", "data-db-0-" + std::to_string(ordinal), "-n", ns_,
                        "--subresource=status", "--type=merge", "-p", patch.dump()});
  EXPECT_EQ(done.exit_code, 0) << done.output;
}

void VolumeWorld::loseVolume(int ordinal) {
  const std::string volume = claim(ordinal)["spec"]["volumeName"];
  ASSERT_EQ(cluster_.kubectl({"delete", "pv", volume, "--wait=false"}).exit_code, 0);
  ASSERT_EQ(cluster_
                .kubectl({"patch", "pv", volume, "--type=merge", "-p",
                          R"({"metadata":{"finalizers":null}})"})
                .exit_code,
            0);
  ASSERT_TRUE(waitFor([&] { return claim(ordinal)["status"]["phase"] == "Lost"; }, 60s));
}

void VolumeWorld::deletePods(std::initializer_list<int> ordinals) {
  std::vector<std::string> names;
  for (const int ordinal : ordinals) names.push_back("db-0-" + std::to_string(ordinal));
  deleteByUid(cluster_, ns_, "pod", names);
}

}  // namespace stowage::testing
