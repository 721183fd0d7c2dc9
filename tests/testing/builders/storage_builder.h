// These builders create a storage object for a test in one line:
//   makeClaim("data").cls("fast").request("1Gi").build()
//   makeVolume("pv-1").cls("fast").capacity("2Gi").usableFrom("zone", {"a"}).build()
// By default, a claim is in the namespace "default", requests 1Gi, and is ReadWriteOnce and
// Pending. A volume is an NFS share of 1Gi, ReadWriteOnce and Available. A class has Immediate
// binding and the provisioner "example.test/maker". Every object has the UID "uid-<name>" and
// resource version "1". Not thread safe.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "kubeapi/storage.h"

namespace stowage::testing {

class ClaimBuilder {
 public:
  explicit ClaimBuilder(std::string_view name);
  ClaimBuilder& ns(std::string_view ns);
  ClaimBuilder& uid(std::string_view uid);
  ClaimBuilder& version(std::string_view version);
  ClaimBuilder& cls(std::string_view name);
  ClaimBuilder& request(std::string_view amount);
  ClaimBuilder& modes(const std::vector<std::string>& modes);
  ClaimBuilder& boundTo(std::string_view volume);  // Marks the binding as completed.
  ClaimBuilder& asksFor(std::string_view volume);  // Sets only spec.volumeName.
  ClaimBuilder& selectedNode(std::string_view node);
  ClaimBuilder& ownedByPod(std::string_view uid);
  kubeapi::PersistentVolumeClaim& edit() { return claim_; }
  [[nodiscard]] kubeapi::PersistentVolumeClaimPtr build() const;
  // The conversion is implicit, so that a test can pass a builder where a claim is expected.
  operator kubeapi::PersistentVolumeClaimPtr() const { return build(); }

 private:
  kubeapi::PersistentVolumeClaim claim_;
};

class VolumeBuilder {
 public:
  explicit VolumeBuilder(std::string_view name);
  VolumeBuilder& version(std::string_view version);
  VolumeBuilder& cls(std::string_view name);
  VolumeBuilder& capacity(std::string_view amount);
  VolumeBuilder& modes(const std::vector<std::string>& modes);
  VolumeBuilder& label(std::string_view key, std::string_view value);
  VolumeBuilder& usableFrom(std::string_view key, const std::vector<std::string>& values);
  // Sets spec.claimRef. An empty UID means that an administrator has pre-bound the volume.
  VolumeBuilder& claimedBy(std::string_view ns, std::string_view name, std::string_view uid = "");
  VolumeBuilder& phase(std::string_view phase);
  VolumeBuilder& csi(std::string_view driver, std::string_view handle);
  VolumeBuilder& source(std::string_view plugin, std::string_view handle);
  kubeapi::PersistentVolume& edit() { return volume_; }
  [[nodiscard]] kubeapi::PersistentVolumePtr build() const;
  // The conversion is implicit, so that a test can pass a builder where a volume is expected.
  operator kubeapi::PersistentVolumePtr() const { return build(); }

 private:
  kubeapi::PersistentVolume volume_;
};

class ClassBuilder {
 public:
  explicit ClassBuilder(std::string_view name);
  ClassBuilder& waits();  // Sets the binding mode WaitForFirstConsumer.
  ClassBuilder& provisioner(std::string_view name);
  ClassBuilder& noProvisioner() { return provisioner("kubernetes.io/no-provisioner"); }
  // Adds one term to allowedTopologies.
  ClassBuilder& allowed(std::string_view key, const std::vector<std::string>& values);
  [[nodiscard]] kubeapi::StorageClassPtr build() const;
  // The conversion is implicit, so that a test can pass a builder where a class is expected.
  operator kubeapi::StorageClassPtr() const { return build(); }

 private:
  kubeapi::StorageClass class_;
};

class CsiNodeBuilder {
 public:
  explicit CsiNodeBuilder(std::string_view node);
  CsiNodeBuilder& driver(std::string_view name, std::optional<std::int32_t> limit = {});
  CsiNodeBuilder& migrated(std::string_view plugins);
  [[nodiscard]] kubeapi::CsiNodePtr build() const;
  // The conversion is implicit, so that a test can pass a builder where a CSINode is expected.
  operator kubeapi::CsiNodePtr() const { return build(); }

 private:
  kubeapi::CsiNode node_;
};

ClaimBuilder makeClaim(std::string_view name);
VolumeBuilder makeVolume(std::string_view name);
ClassBuilder makeClass(std::string_view name);
CsiNodeBuilder makeCsiNode(std::string_view node);
kubeapi::CsiDriverPtr makeCsiDriver(std::string_view name, bool tracks_capacity);
// Returns a CSIStorageCapacity for the nodes whose label `key` is `value`.
kubeapi::CsiStorageCapacityPtr makeCapacity(std::string_view name, std::string_view cls,
                                            std::string_view amount, std::string_view key,
                                            std::string_view value);
kubeapi::VolumeAttachmentPtr makeAttachment(std::string_view name, std::string_view attacher,
                                            std::string_view node, std::string_view volume);

}  // namespace stowage::testing
