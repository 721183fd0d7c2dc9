#include "scheduling/plugins/shape_volumes.h"

namespace stowage::scheduling {
namespace {

struct VolumeMemo {
  std::shared_ptr<const VolumeFacts> facts;
  std::uint64_t checked = 0;  // the version of the storage that `facts` were last compared with
};

}  // namespace

const VolumeFacts& volumeFactsOf(const StorageState& storage, const Shape& shape) {
  const VolumeNeeds& needs = *shape.spec.volumes;
  auto& memo = shape.memo<VolumeMemo>();
  if (memo.facts != nullptr && memo.checked == storage.version()) return *memo.facts;
  if (memo.facts == nullptr || memo.facts->epoch != volumeEpoch(storage, needs))
    memo.facts = makeVolumeFacts(storage, needs);
  memo.checked = storage.version();
  return *memo.facts;
}

bool usesClaim(const Shape& shape, const kubeapi::PersistentVolumeClaim& claim) {
  if (!shape.spec.volumes || !(shape.spec.volumes->ns == claim.meta.ns)) return false;
  return hasVolume(shape, [&](const kubeapi::PodVolume& volume) {
    return isClaim(volume) && volume.claim_name == claim.meta.name;
  });
}

}  // namespace stowage::scheduling
