// Which extenders are interested in a pod. Pure.
// Source of the semantics: kube-scheduler extender.go (IsInterested) and schedule_one.go
// (extendersBinding), v1.36.3.
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <vector>

#include "kubeapi/pod.h"
#include "scheduling/extenders/extender_port.h"

namespace stowage::scheduling {

// Ascending indexes into the configuration's list of extenders.
struct InterestedExtenders {
  std::vector<std::size_t> filters;
  std::vector<std::size_t> deciders;  // The extenders that filter, score, or do both.
  std::vector<std::size_t> preempters;
};

bool isInterested(const ExtenderSpec& extender, const kubeapi::Pod& pod);
InterestedExtenders interestedIn(std::span<const ExtenderSpec> extenders, const kubeapi::Pod& pod);
// The extender that binds the pod instead of the scheduler.
std::optional<std::size_t> binderAmong(std::span<const ExtenderSpec> extenders,
                                       const kubeapi::Pod& pod);

}  // namespace stowage::scheduling
