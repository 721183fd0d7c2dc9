// Workload: pods that a manifest asks for, as the API server would create them, and what comes with
// them. Value type.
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

// Of one manifest. Kubernetes supports that many pods in a cluster.
inline constexpr std::size_t kMaxNewPods = 150'000;
inline constexpr std::size_t kMaxNewBytes = std::size_t{1} << 30;

struct Workload {
  std::string name;  // "Deployment default/web"
  std::vector<kubeapi::PodPtr> pods;
  std::vector<kubeapi::PersistentVolumeClaimPtr> claims;  // of claim templates
  // What else the scheduler reads: its controller, and the manifest's volumes, classes and so on.
  std::vector<scheduling::ResourceChange> objects = {};
  bool per_node = false;                       // a DaemonSet: there cannot be more of its pods
  std::vector<kubeapi::PodPtr> replaced = {};  // of the workload that has its name today
  // Claim templates of the pods' ephemeral volumes. Each has the name of its volume.
  std::vector<kubeapi::PersistentVolumeClaimPtr> ephemeral = {};
  // Claims that are objects of the manifest. Further pods use the same ones.
  std::vector<kubeapi::PersistentVolumeClaimPtr> shared_claims = {};
  std::string refusal = {};  // why the API server creates none of the pods; empty: it does
  std::vector<std::string> notes = {};
  std::vector<std::shared_ptr<const kubeapi::ResourceClaimTemplate>> claim_templates = {};
  // Its controller creates the pods only when those of all lower steps are ready or done.
  std::size_t step = 0;
  bool one_by_one = false;         // each pod is a step of its own
  std::string how_to_hasten = {};  // what would have them created together
  std::string never_starts = {};   // why its gang never has its minimum of pods; empty: it may
};

struct ManifestOptions {
  std::string ns = "default";  // of objects that name none
  bool recursive = false;      // also read the folders in a folder
  std::string storage_class;   // of claims that name none; empty: there is no default class
  Admission admission;
  // What is left of the limits.
  std::size_t most_pods = kMaxNewPods;
  std::size_t most_bytes = kMaxNewBytes;
  const snapshot::ClusterObjects* cluster = nullptr;  // null: it has no objects
  // Kinds that the caller knows. nullopt: the object is none of them.
  std::function<std::optional<base::Result<Workload>>(const ObjectText&, const ManifestOptions&)>
      other;
};

// What the cluster would fill in. The snapshot outlives the options.
ManifestOptions manifestOptions(const snapshot::Snapshot& snapshot);

// About the memory of the pod and of its claims.
std::size_t bytesOf(const kubeapi::Pod& pod);
// kResourceExhausted: that many pods of `bytes` each are beyond the limits.
base::Status checkLimits(std::size_t pods, std::size_t bytes, const ManifestOptions& options);

// The pod of a Pod or a template, after admission. Sets `ephemeral`, `refusal` and `notes`.
base::Result<kubeapi::Pod> admittedPod(const JsonField& pod, const std::string& ns,
                                       const ManifestOptions& options, Workload& workload);
// Such a pod as it is stored, once it has all its labels.
kubeapi::PodPtr storedPod(kubeapi::Pod pod, const Symbol& name, const Symbol& uid);
// The claim of a PersistentVolumeClaim or a template, after admission. Sets `refusal`.
base::Result<kubeapi::PersistentVolumeClaim> admittedClaim(const JsonField& claim,
                                                           const std::string& ns,
                                                           const ManifestOptions& options,
                                                           Workload& workload);
kubeapi::PersistentVolumeClaimPtr storedClaim(kubeapi::PersistentVolumeClaim claim,
                                              const Symbol& name);

}  // namespace stowage::input
