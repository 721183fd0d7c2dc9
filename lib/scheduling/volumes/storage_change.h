// StorageChange is one watch event for a storage object. StorageOutage reports that a kind of
// storage object cannot be read. Value types.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <variant>

#include "kubeapi/object_change.h"
#include "kubeapi/storage.h"

namespace stowage::scheduling {

using kubeapi::ObjectChange;

using StorageChange =
    std::variant<ObjectChange<kubeapi::PersistentVolumeClaim>,
                 ObjectChange<kubeapi::PersistentVolume>, ObjectChange<kubeapi::StorageClass>,
                 ObjectChange<kubeapi::CsiNode>, ObjectChange<kubeapi::CsiDriver>,
                 ObjectChange<kubeapi::CsiStorageCapacity>,
                 ObjectChange<kubeapi::VolumeAttachment>>;

// In the order of StorageChange's alternatives.
enum class StorageKind : std::uint8_t {
  kClaims,
  kVolumes,
  kClasses,
  kCsiNodes,
  kCsiDrivers,
  kCapacities,
  kAttachments,
};
inline constexpr std::size_t kStorageKinds = std::variant_size_v<StorageChange>;
template <typename T>
StorageKind storageKindOf() {
  return static_cast<StorageKind>(StorageChange(ObjectChange<T>()).index());
}

// Returns a name for messages, such as "persistentvolumeclaims" or "csinodes.storage.k8s.io".
std::string_view resourceNameOf(StorageKind kind);

struct StorageOutage {
  StorageKind kind = StorageKind::kClaims;
  std::string why;  // The API server's error, or empty if the outage has ended.
};

}  // namespace stowage::scheduling
