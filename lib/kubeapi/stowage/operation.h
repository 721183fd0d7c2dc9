// The contract between the operator and the scheduler about pods of StatefulGroups. The operator
// records an operation on a pod before it begins the operation. The scheduler reads the record when
// the pod is deleted, and reserves the pod's resources if the operator is about to recreate it.
// Value types; pure functions.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.h"
#include "base/symbols.h"
#include "kubeapi/pod.h"

namespace stowage::kubeapi::group {

// Annotations of pods. The record of the operation, as JSON.
inline constexpr std::string_view kOperationAnnotation = "stowage.dev/operation";
// A user wants another pod in place of this one (kubectl stowage replace). Any value.
inline constexpr std::string_view kReplaceAnnotation = "stowage.dev/replace";

// A condition of pods. With status True, the scheduler has reserved another node for the member,
// and asks the operator to evict the pod. Status False withdraws the request.
inline constexpr std::string_view kMoveRequestedCondition = "stowage.dev/MoveRequested";
// The request expires this long after its lastTransitionTime.
inline constexpr std::chrono::seconds kMoveRequestLifetime{60};

enum class OperationKind : std::uint8_t {
  kUpdate,   // the pod is recreated
  kScaleIn,  // the member leaves the group
  kInPlace,  // containers of the pod are restarted with other images
  kResize,   // the pod gets other amounts of resources, and no container is restarted
  kReplace,  // the member gets another volume: it leaves its shard and joins again
};
std::string_view text(OperationKind kind);  // "Update", as in the record

// A container as it was when the operator changed its image. While the pod's status still shows the
// same container, the kubelet has not restarted it.
struct ContainerMark {
  std::string name;
  std::string id;
  std::string image_id;
  std::int32_t restarts = 0;
  // The image before the change. If the operator changes the container back to it before the
  // kubelet acts, the container runs on.
  std::string image = {};
  friend bool operator==(const ContainerMark&, const ContainerMark&) = default;
};

struct Operation {
  std::string id;  // unique; agents recognise a repeated request by it
  OperationKind kind = OperationKind::kUpdate;
  base::Symbol revision;  // at which the member is afterwards; empty if it leaves
  base::WallTime start{};
  // Containers that this operation, or one that it continues, has changed in place.
  std::vector<ContainerMark> was = {};
  bool down_before = false;  // the member was not available when the operation began
  // All agents that had to be asked have agreed. For a restart in place, the shard's
  // PodDisruptionBudget has been raised. For a scale-in, `leave` may have been sent.
  bool agreed = false;
  // An Update to the pod's own revision, because of kMoveRequestedCondition.
  bool move = false;
  friend bool operator==(const Operation&, const Operation&) = default;
};

// The value of kOperationAnnotation. Equal operations have equal values.
std::string encodeOperation(const Operation& operation);
// nullopt: the value is no record of an operation. Any user may have written it.
std::optional<Operation> decodeOperation(std::string_view annotation);

// Whether the operator deleted this pod of a StatefulGroup to recreate it, and nobody has asked
// for the next one elsewhere (kReplaceAnnotation, Operation::move).
bool isBeingRecreated(const Pod& pod);

}  // namespace stowage::kubeapi::group
