// BindProgress: whether the cluster has bound the volumes that we asked it to bind. Pure. Source of
// the semantics: kube-scheduler plugins/volumebinding/binder.go (checkBindings), v1.36.3.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "scheduling/volumes/storage_state.h"
#include "scheduling/volumes/volume_plan.h"

namespace stowage::scheduling {

// A claim that the scheduler is waiting to see bound.
struct BindTarget {
  ClaimKey claim;
  Symbol volume;  // The chosen volume, or empty if one is being provisioned.
  // The resourceVersion that we wrote or found already written. Older versions are ignored.
  std::string version;
  bool by_another = false;  // A pod on another node triggered the provisioning.
};

struct BindProgress {
  enum class State : std::uint8_t { kPending, kBound, kFailed } state = State::kPending;
  std::string why;  // The reason for kFailed, worded as in kube-scheduler.
};

// Uses only the objects that the watch delivered, not the bindings that the scheduler assumes.
BindProgress bindProgress(const StorageState& storage, const std::vector<BindTarget>& targets,
                          const NodeForVolumes& node);

// Order of resourceVersions: decimal numbers of any length (apimachinery, since v1.35).
bool olderVersion(std::string_view a, std::string_view b);

}  // namespace stowage::scheduling
