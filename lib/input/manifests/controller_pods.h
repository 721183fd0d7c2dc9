// The pods and claims that a controller creates from a template. Pure functions.
// Source of the semantics: kubernetes pkg/controller and pkg/registry/batch/job, v1.37.3.
#pragma once

#include <string>

#include "input/manifests/pod_templates.h"
#include "input/manifests/workload.h"

namespace stowage::input {

struct PodOwner {
  std::string api_version;
  std::string kind;
  std::string ns;
  std::string name;
  std::string pod_prefix;  // the prefix of the pods' names
  std::string uid;
};

// Returns the pods that `owner` would create. A CronJob counts as one of its Jobs. Pods of custom
// kinds get no controller labels, except those of a Rollout.
base::Result<Workload> controllerPods(const PodOwner& owner, const PodTemplate& from,
                                      const ManifestOptions& options);

}  // namespace stowage::input
