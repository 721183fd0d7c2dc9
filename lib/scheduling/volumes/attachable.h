// attachableOf() determines how a claim counts towards a node's volume attachment limit. Pure.
// Source: kube-scheduler plugins/nodevolumelimits/csi.go.
#pragma once

#include <optional>

#include "scheduling/volumes/storage_state.h"

namespace stowage::scheduling {

// A volume that takes one of a driver's attachments on the node.
struct Attachable {
  Symbol unique;  // "driver/handle"
  Symbol driver;
  // A migrated in-tree volume, which does not count on nodes without the CSI driver.
  bool in_tree = false;
};

// Returns nullopt if the claim counts towards no attachment limit.
std::optional<Attachable> attachableOf(const StorageState& storage,
                                       const kubeapi::PersistentVolumeClaim& claim);

}  // namespace stowage::scheduling
