// Translates in-tree volumes into the driver, volume handle and topology of the CSI drivers that
// replace them. It covers only the plugins whose migration is on in v1.36: EBS, GCE PD, Azure Disk,
// Cinder, Portworx. Pure. Source: csi-translation-lib plugins/*.go, v0.36.3, and kube-scheduler
// plugins/nodevolumelimits/utils.go, v1.36.3.
#pragma once

#include <optional>
#include <string_view>

#include "base/status.h"
#include "kubeapi/pod.h"
#include "kubeapi/storage.h"

namespace stowage::scheduling {

using base::Symbol;

struct MigratedPlugin {
  std::string_view member;        // The field in a volume's spec, such as "awsElasticBlockStore".
  std::string_view in_tree_name;  // as StorageClass.provisioner: "kubernetes.io/aws-ebs"
  std::string_view driver;        // "ebs.csi.aws.com"
  std::string_view topology_key;  // empty: zones are not translated
};

// These return null for CSI volumes and for plugins that are not migrated.
const MigratedPlugin* migratedPlugin(const kubeapi::VolumeSource& source);
const MigratedPlugin* migratedPlugin(kubeapi::PodVolume::Kind kind);
const MigratedPlugin* migratedProvisioner(std::string_view provisioner);

struct CsiVolume {
  Symbol driver;
  Symbol handle;
  friend bool operator==(const CsiVolume&, const CsiVolume&) = default;
};

// These translate an inline volume or a PersistentVolume, or return why that is impossible.
base::Result<CsiVolume> csiVolumeOf(const MigratedPlugin& plugin, const kubeapi::PodVolume& volume);
base::Result<CsiVolume> csiVolumeOf(const MigratedPlugin& plugin,
                                    const kubeapi::PersistentVolume& volume);

// Returns spec.nodeAffinity.required with the in-tree zone key replaced by the driver's topology
// key. If it has no zone requirement, one is built from the volume's zone label.
std::optional<kubeapi::NodeSelector> csiAffinityOf(const MigratedPlugin& plugin,
                                                   const kubeapi::PersistentVolume& volume);

// Whether the CSINode lists the plugin as migrated to CSI.
bool migratedOn(const MigratedPlugin& plugin, const kubeapi::CsiNode* node);

}  // namespace stowage::scheduling
