// Manifest: the pods that a file of Pods, Deployments, ReplicaSets, StatefulSets, DaemonSets or
// Jobs asks for, as the API server and its controllers would create them. Not thread safe.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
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
};

struct ManifestOptions {
  std::string ns = "default";  // of objects that name none
  std::string storage_class;   // of claims that name none; empty: there is no default class
  std::vector<std::pair<std::string, std::int32_t>> priorities;  // of PriorityClasses, by name
  std::size_t most_pods = 100'000;                               // of one workload
  const ClusterObjects* cluster = nullptr;  // for DaemonSets; null: it has no nodes
  // Other kinds. nullopt: they are not workloads, and are left out.
  std::function<std::optional<base::Result<Workload>>(const ObjectText& object)> other;
};

// What the cluster would fill in. The snapshot outlives the options.
ManifestOptions manifestOptions(const Snapshot& snapshot);

// `name` is what errors call the text. Fails when nothing in it asks for pods.
base::Result<std::vector<Workload>> readManifest(TextWindow& text, const std::string& name,
                                                 const ManifestOptions& options);
// "-" is standard input.
base::Result<std::vector<Workload>> readManifestFile(const std::string& path,
                                                     const ManifestOptions& options);

// A pod or claim that somebody creates with this JSON, with the defaults of the API server.
base::Result<kubeapi::PodPtr> podFromJson(std::string_view json, const ManifestOptions& options);
base::Result<kubeapi::PersistentVolumeClaimPtr> claimFromJson(std::string_view json,
                                                              const ManifestOptions& options);

}  // namespace stowage::simulation
