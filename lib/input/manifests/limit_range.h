// LimitRange: the requests and limits that a namespace gives to containers, and those that it
// allows. Value type. Source of the semantics and the messages: kubernetes
// plugin/pkg/admission/limitranger and pkg/apis/core/v1/defaults.go, v1.37.3.
#pragma once

#include <string>
#include <vector>

#include "input/manifests/json_field.h"
#include "kubeapi/pod.h"
#include "kubeapi/storage.h"

namespace stowage::input {

// Adds the resources of `defaults` that `list` lacks. Returns true if any were added.
bool addMissing(kubeapi::ResourceList& list, const kubeapi::ResourceList& defaults);
// Returns the peak total of the containers that run at the same time. `which` selects requests or
// limits.
kubeapi::ResourceList sumOfContainers(const kubeapi::PodSpec& spec,
                                      kubeapi::ResourceList kubeapi::Container::* which);

class LimitRange {
 public:
  explicit LimitRange(const JsonField& object);

  // Applies the default requests and limits. Returns true if any container received a request.
  bool setDefaults(kubeapi::PodSpec& spec) const;
  // Describes the violated bound, or returns "". `pod_limits` is the pod's spec.resources.limits.
  [[nodiscard]] std::string violation(const kubeapi::PodSpec& spec,
                                      const kubeapi::ResourceList& pod_limits) const;
  [[nodiscard]] std::string violation(const kubeapi::PersistentVolumeClaim& claim) const;

 private:
  struct Bounds {
    std::string type;  // Container, Pod, PersistentVolumeClaim
    kubeapi::ResourceList min;
    kubeapi::ResourceList max;
    kubeapi::ResourceList ratio;
  };
  [[nodiscard]] std::string violation(std::string_view type, const kubeapi::ResourceList& requests,
                                      const kubeapi::ResourceList& limits) const;

  std::vector<Bounds> bounds_;
  kubeapi::ResourceList requests_;
  kubeapi::ResourceList limits_;
};

}  // namespace stowage::input
