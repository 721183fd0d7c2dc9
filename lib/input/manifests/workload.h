// Workload holds the pods that one object of a manifest asks for, as the API server would create
// them, with their claims and related objects. Value type.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/status.h"
#include "input/manifests/admission.h"
#include "input/read/object_texts.h"
#include "kubeapi/pod.h"
#include "kubeapi/storage.h"
#include "snapshot/snapshot.h"

namespace stowage::input {

using base::Symbol;

// These limits apply to a whole manifest. Kubernetes supports 150,000 pods in a cluster.
inline constexpr std::size_t kMaxNewPods = 150'000;
inline constexpr std::size_t kMaxNewBytes = std::size_t{1} << 30;

struct Workload {
  std::string name;  // "Deployment default/web"
  std::vector<kubeapi::PodPtr> pods;
  std::vector<kubeapi::PersistentVolumeClaimPtr> claims;  // created from volumeClaimTemplates
  // What else the scheduler reads: its controller, and the manifest's volumes, classes and so on.
  std::vector<scheduling::ResourceChange> objects = {};
  bool per_node = false;                       // true for a DaemonSet, which cannot be scaled up
  std::vector<kubeapi::PodPtr> replaced = {};  // existing pods that the new ones replace
  // Claim templates of the pods' ephemeral volumes. Each has the name of its volume.
  std::vector<kubeapi::PersistentVolumeClaimPtr> ephemeral = {};
  // Claims that the manifest declares directly. Additional replicas would share them.
  std::vector<kubeapi::PersistentVolumeClaimPtr> shared_claims = {};
  std::string refusal = {};  // why the API server would refuse the pods, or empty
  std::vector<std::string> notes = {};
  std::vector<std::shared_ptr<const kubeapi::ResourceClaimTemplate>> claim_templates = {};
  // The position in the startup order. The controller creates these pods only when those of all
  // lower steps are ready or done.
  std::size_t step = 0;
  bool one_by_one = false;         // each pod is created only after the previous one is ready
  std::string how_to_hasten = {};  // advice on how to have all pods created at once
  std::string never_starts = {};   // why the gang can never reach its minimum size, or empty
};

struct ManifestOptions {
  std::string ns = "default";  // the namespace for objects that have none
  bool recursive = false;      // also read the folders in a folder
  std::string storage_class;   // the default StorageClass, or empty if there is none
  Admission admission;
  // How many more pods and bytes the manifest may add.
  std::size_t most_pods = kMaxNewPods;
  std::size_t most_bytes = kMaxNewBytes;
  const snapshot::ClusterObjects* cluster = nullptr;  // null means an empty cluster
  // Reads additional kinds that the caller supports. Returns nullopt for any other object.
  std::function<std::optional<base::Result<Workload>>(const ObjectText&, const ManifestOptions&)>
      other;
};

// Returns options with the snapshot's objects and admission rules. The snapshot must outlive them.
ManifestOptions manifestOptions(const snapshot::Snapshot& snapshot);

// Estimates the memory that this process needs to hold the pod and its claims.
std::size_t bytesOf(const kubeapi::Pod& pod);
// Returns kResourceExhausted if `pods` pods of `bytes` each exceed the remaining limits.
base::Status checkLimits(std::size_t pods, std::size_t bytes, const ManifestOptions& options);

// Decodes a Pod or pod template and applies admission. Updates `ephemeral`, `refusal` and `notes`
// in `workload`.
base::Result<kubeapi::Pod> admittedPod(const JsonField& pod, const std::string& ns,
                                       const ManifestOptions& options, Workload& workload);
// Returns an admitted pod as it would be stored. Call this after setting all of its labels.
kubeapi::PodPtr storedPod(kubeapi::Pod pod, const Symbol& name, const Symbol& uid);
// Decodes a claim or claim template and applies admission. May set `workload.refusal`.
base::Result<kubeapi::PersistentVolumeClaim> admittedClaim(const JsonField& claim,
                                                           const std::string& ns,
                                                           const ManifestOptions& options,
                                                           Workload& workload);
kubeapi::PersistentVolumeClaimPtr storedClaim(kubeapi::PersistentVolumeClaim claim,
                                              const Symbol& name);

}  // namespace stowage::input
