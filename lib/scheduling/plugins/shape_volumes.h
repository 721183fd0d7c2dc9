// Helpers for the volume filters. They look up the storage objects of a shape (the scheduling
// requirements that similar pods share), and cache the result in the shape until one of those
// objects changes. Single-threaded.
#pragma once

#include <cstdint>

#include "scheduling/shapes/shape.h"
#include "scheduling/volumes/volume_facts.h"

namespace stowage::scheduling {

// shape.spec.volumes must be set. The result is valid until storage changes or the shape is freed.
const VolumeFacts& volumeFactsOf(const StorageState& storage, const Shape& shape);

// Returns whether `wanted` is true for any volume of the shape.
template <typename Wanted>
bool hasVolume(const Shape& shape, const Wanted& wanted) {
  if (!shape.spec.volumes) return false;
  for (const kubeapi::PodVolume& volume : shape.spec.volumes->volumes) {
    if (wanted(volume)) return true;
  }
  return false;
}

// Returns whether the shape's pods use the claim, by name or through an ephemeral volume.
bool usesClaim(const Shape& shape, const kubeapi::PersistentVolumeClaim& claim);

}  // namespace stowage::scheduling
