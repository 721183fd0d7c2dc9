#include "scheduling/plugins/volume_binding/storage_capacity_score.h"

#include <algorithm>
#include <map>

#include "kubeapi/resources.h"
#include "placement/weighted_fractions.h"
#include "scheduling/plugins/shape_volumes.h"
#include "scheduling/plugins/volume_binding/volume_binding.h"

namespace stowage::scheduling {
namespace {

struct Storage {
  std::int64_t requested = 0;
  std::int64_t capacity = 0;
};

std::map<Symbol, Storage> storageByClass(const VolumePlan& plan) {
  std::map<Symbol, Storage> classes;
  for (const VolumePlan::Binding& binding : plan.bindings) {
    Storage& storage = classes[binding.volume->storage_class];
    storage.requested = kubeapi::saturatingAdd(storage.requested, binding.claim->request.value());
    storage.capacity = kubeapi::saturatingAdd(storage.capacity, binding.volume->capacity.value());
  }
  if (!plan.bindings.empty()) return classes;
  for (const VolumePlan::Provision& provision : plan.provisions) {
    if (provision.pool == nullptr) continue;
    Storage& storage = classes[classOf(*provision.claim)];
    storage.requested = kubeapi::saturatingAdd(storage.requested, provision.claim->request.value());
    // Use the pool capacity of the class's last claim instead of a sum, because claims may share a
    // pool.
    const auto& capacity = provision.pool->capacity;
    storage.capacity = capacity ? capacity->value() : 0;
  }
  return classes;
}

}  // namespace

std::int64_t storageScore(const VolumePlan& plan, std::span<const placement::CurvePoint> curve) {
  const auto classes = storageByClass(plan);
  if (classes.empty()) return 0;
  std::int64_t sum = 0;
  for (const auto& [name, storage] : classes) {
    const bool full = storage.capacity <= 0 || storage.requested > storage.capacity;
    const std::int64_t used =
        full ? 100 : placement::percentOf(storage.requested, storage.capacity);
    sum += placement::heightAt(curve, used);
  }
  const auto count = static_cast<std::int64_t>(classes.size());
  return (2 * sum + count) / (2 * count);  // Rounds the mean to the nearest integer, halves up.
}

bool StorageCapacityScore::applies(const Shape& shape) const {
  return hasVolume(shape, isClaim) && !volumeFactsOf(cache_.storage(), shape).delayed.empty();
}

std::uint64_t StorageCapacityScore::epoch(const Shape& shape) const {
  return hasVolume(shape, isClaim) ? volumeFactsOf(cache_.storage(), shape).epoch : 0;
}

std::int64_t StorageCapacityScore::score(const Shape& shape, const NodeView& node) {
  return storageScore(planVolumes(cache_, shape, node), curve_);
}

}  // namespace stowage::scheduling
