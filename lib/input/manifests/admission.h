// Admission: what the API server adds to a new pod, and why it refuses one, as far as scheduling is
// concerned. Value type. Source of the semantics: kubernetes pkg/apis/core/v1/defaults.go,
// pkg/registry/core/pod/strategy.go and plugin/pkg/admission, v1.37.3.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "input/manifests/json_field.h"
#include "input/manifests/limit_range.h"
#include "snapshot/snapshot.h"

namespace stowage::input {

class Admission {
 public:
  struct Verdict {
    std::string refusal;  // why the pod is refused; empty if it is admitted
    std::vector<std::string> notes;
  };

  Admission() = default;
  explicit Admission(const snapshot::Snapshot& snapshot);

  // Adds the object, replacing any of the same name. Returns false if its kind is not in
  // kAdmissionResources.
  bool add(std::string_view kind, const JsonField& object, const std::string& default_ns);

  // Applies defaults to `pod` and validates it. `spec` is the JSON of the pod's spec, which has
  // fields that kubeapi::Pod does not keep.
  Verdict admit(kubeapi::Pod& pod, const JsonField& spec) const;
  // Returns why the claim would be refused, or "" if it is admitted.
  [[nodiscard]] std::string refusalOf(const kubeapi::PersistentVolumeClaim& claim) const;

 private:
  struct Priority {
    std::int32_t value = 0;
    bool preempt_never = false;
    bool is_default = false;
  };
  struct Namespace {
    std::map<std::string, LimitRange> limit_ranges;
    std::set<std::string> quotas;
  };

  [[nodiscard]] const Namespace& namespaceOf(const kubeapi::ObjectMeta& meta) const;
  void setResources(kubeapi::Pod& pod, const JsonField& spec, Verdict& verdict) const;
  void setPriority(kubeapi::PodSpec& pod, const JsonField& spec, Verdict& verdict) const;
  void setRuntime(kubeapi::PodSpec& pod, const JsonField& spec, Verdict& verdict) const;
  void tolerateResources(kubeapi::PodSpec& pod, Verdict& verdict) const;

  std::map<std::string, Priority> priorities_;
  // Maps each RuntimeClass to a pod that holds the fields which the class adds.
  std::map<std::string, kubeapi::PodPtr> runtimes_;
  std::map<std::string, Namespace> namespaces_;
  // If the input has one object of a kind, it is taken to have all of them.
  std::set<std::string> complete_kinds_;
  // Node taints whose key is the name of an extended resource, indexed by that key.
  std::map<Symbol, kubeapi::Taint> resource_taints_;
  bool tolerates_resources_ = false;  // ExtendedResourceToleration is on
  // Whether LimitRange defaults are applied before the pod-level defaults of spec.resources.
  bool limit_ranges_first_ = false;
};

// Adds the values of matchLabelKeys and mismatchLabelKeys to their selectors. This is separate from
// admit(), because the pods of one template can have different labels.
void mergeLabelKeys(kubeapi::Pod& pod);

}  // namespace stowage::input
