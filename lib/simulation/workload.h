// Workload: the pods that a Pod, Deployment, ReplicaSet, StatefulSet, DaemonSet, Job or CronJob
// asks for, as the API server and its controllers would create them. Not thread safe.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/status.h"
#include "kubeapi/pod.h"
#include "kubeapi/storage.h"
#include "simulation/read/object_texts.h"
#include "simulation/snapshot.h"

namespace stowage::simulation {

struct Workload {
  std::string name;  // "Deployment default/web"
  std::vector<kubeapi::PodPtr> pods;
  std::vector<kubeapi::PersistentVolumeClaimPtr> claims;  // of claim templates
  // Its ReplicaSet or StatefulSet, whose pods default spreading keeps apart.
  std::vector<scheduling::ResourceChange> controllers = {};
  bool per_node = false;                       // a DaemonSet: there cannot be more of its pods
  std::vector<kubeapi::PodPtr> replaced = {};  // of the DaemonSet that has its name today
  // Claim templates of the pods' ephemeral volumes. Each has the name of its volume.
  std::vector<kubeapi::PersistentVolumeClaimPtr> ephemeral = {};
  // Claims of the manifest that the pods name. Further pods use the same ones.
  std::vector<kubeapi::PersistentVolumeClaimPtr> shared_claims = {};
  std::vector<std::string> notes = {};
};

// Values of PriorityClasses by name; "" is the global default. The last of a name counts.
using Priorities = std::vector<std::pair<std::string, std::int32_t>>;
// Adds a PriorityClass, or a list of them. What cannot be read is left out.
void readPriorityClasses(std::string_view json, Priorities& priorities);

struct ManifestOptions {
  std::string ns = "default";  // of objects that name none
  std::string storage_class;   // of claims that name none; empty: there is no default class
  Priorities priorities;
  std::size_t most_pods = 100'000;          // of one workload
  const ClusterObjects* cluster = nullptr;  // null: it has no objects
  // Other kinds. nullopt: they are not workloads, and are left out.
  std::function<std::optional<base::Result<Workload>>(const ObjectText&, const ManifestOptions&)>
      other;
};

// What the cluster would fill in. The snapshot outlives the options.
ManifestOptions manifestOptions(const Snapshot& snapshot);

// nullopt: the object is no workload. A CronJob counts as one of its Jobs.
std::optional<base::Result<Workload>> readWorkload(const ObjectText& object,
                                                   const ManifestOptions& options);

// Adds what the pods of a workload have in common, from the JSON of one: `ephemeral` and `notes`.
base::Status describePods(std::string_view json, const ManifestOptions& options,
                          Workload& workload);

// A pod or claim that somebody creates with this JSON, with the defaults of the API server.
base::Result<kubeapi::PodPtr> podFromJson(std::string_view json, const ManifestOptions& options);
base::Result<kubeapi::PersistentVolumeClaimPtr> claimFromJson(std::string_view json,
                                                              const ManifestOptions& options);

}  // namespace stowage::simulation
