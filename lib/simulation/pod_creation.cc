#include "simulation/pod_creation.h"

#include <algorithm>
#include <memory>

#include "scheduling/volumes/volume_needs.h"

namespace stowage::simulation {
namespace {

// Source: kubernetes pkg/controller/volume/ephemeral/controller.go.
kubeapi::PersistentVolumeClaimPtr ephemeralClaim(const kubeapi::Pod& pod, const Symbol& name,
                                                 const kubeapi::PersistentVolumeClaim& like) {
  auto claim = std::make_shared<kubeapi::PersistentVolumeClaim>(like);
  claim->meta = {};
  claim->meta.ns = pod.meta.ns;
  claim->meta.name = name;
  claim->meta.uid = pod.meta.uid.str() + "/" + name.str();
  claim->meta.owners.push_back({"v1", "Pod", pod.meta.name, pod.meta.uid, true});
  claim->volume_name = {};
  claim->phase = "Pending";
  return claim;
}

}  // namespace

void createClaim(VirtualCluster& cluster, VolumeController& volumes,
                 const kubeapi::PersistentVolumeClaimPtr& claim) {
  const BoundClaim bound = volumes.create(claim).bound;
  if (bound.volume.after != nullptr) cluster.apply(bound.volume);
  cluster.apply(bound.claim);
}

void createPod(VirtualCluster& cluster, const ClusterObjects& objects, const kubeapi::PodPtr& pod,
               const std::vector<kubeapi::PersistentVolumeClaimPtr>& templates,
               VolumeController* volumes) {
  VolumeController provisioner(objects);
  if (volumes == nullptr) volumes = &provisioner;
  for (const kubeapi::PodVolume& volume : pod->spec.volumes) {
    if (volume.kind != kubeapi::PodVolume::Kind::kEphemeral) continue;
    const Symbol name = scheduling::claimNameOf(*pod, volume);
    const auto old = objects.find<kubeapi::PersistentVolumeClaim>(pod->meta.ns, name);
    if (old != nullptr)
      cluster.apply(kubeapi::ObjectChange<kubeapi::PersistentVolumeClaim>{old, nullptr});
    const auto given = std::find_if(templates.begin(), templates.end(), [&](const auto& each) {
      return each->meta.name == volume.name;
    });
    const auto& like = given != templates.end() ? *given : old;
    if (like != nullptr) createClaim(cluster, *volumes, ephemeralClaim(*pod, name, *like));
  }
  cluster.apply(kubeapi::ObjectChange<kubeapi::Pod>{nullptr, pod});
}

}  // namespace stowage::simulation
