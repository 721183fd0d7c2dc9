// PodSignature: everything about a waiting pod that filters and preemption read, except for how
// much it requests. If two pods have the same signature, the one that requests as much or more fits
// on no node where the other does not. Replicas of one controller share a signature, and with it
// the result of the last attempt. The word is upstream's (KEP-5598).
//
// Per-replica labels, such as a pod index, count only if the rules of the pod itself select by
// them. The caller checks the rules of other pods (TermIndex::nameReplicas()). Single-threaded.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "base/clock.h"
#include "kubeapi/pod.h"
#include "kubeapi/resources.h"
#include "scheduling/framework/plugin_id.h"
#include "scheduling/shapes/shape.h"

namespace stowage::scheduling {

// An attempt that found no node and no pods to preempt.
struct FailedAttempt {
  kubeapi::ResourceAmounts amounts;  // that the pod requested
  PluginSet unschedulable_plugins = 0;
  std::shared_ptr<const std::string> message;
  base::SteadyTime at{};
};

class PodSignature {
 public:
  // Set `all_labels` if the profile's default spread constraints may select by any label.
  PodSignature(std::uint32_t profile, const ShapeSpec& spec, kubeapi::PodPtr pod, bool all_labels);

  friend bool operator==(const PodSignature& a, const PodSignature& b);
  [[nodiscard]] std::size_t hash() const { return hash_; }

  // Records a failed attempt on this version of the cluster, and forgets those on other versions.
  void failed(std::uint64_t version, FailedAttempt attempt);
  struct Known {
    const FailedAttempt* attempt = nullptr;  // If this is null, the pod has to be tried.
    bool same = false;  // True if the failed pod had equal requests, false if it had smaller ones.
  };
  [[nodiscard]] Known known(std::uint64_t version, base::SteadyTime now,
                            const kubeapi::ResourceAmounts& amounts) const;

 private:
  const std::uint32_t profile_;
  const kubeapi::PodPtr pod_;  // any pod of the signature
  const std::vector<kubeapi::HostPort> ports_;
  const kubeapi::FeatureSet features_;
  const std::optional<VolumeNeeds> volumes_;
  const std::optional<DeviceNeeds> devices_;
  const kubeapi::Labels labels_;  // only the labels that can affect scheduling
  const std::size_t hash_;
  std::uint64_t version_ = 0;
  std::vector<FailedAttempt> failures_;
};

// Interns signatures, so that equivalent pods share one PodSignature.
class PodSignatures {
 public:
  std::shared_ptr<PodSignature> of(std::uint32_t profile, const ShapeSpec& spec,
                                   const kubeapi::PodPtr& pod, bool all_labels);
  [[nodiscard]] std::size_t size() const { return known_.size(); }

 private:
  std::unordered_multimap<std::size_t, std::weak_ptr<PodSignature>> known_;  // by hash
  std::size_t sweep_at_ = 64;  // size at which unused signatures are dropped
};

}  // namespace stowage::scheduling
