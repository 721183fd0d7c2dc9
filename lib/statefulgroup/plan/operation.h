// Ids of operations, by which agents recognise a repeated request. The record of an operation on
// its pod is the contract with the scheduler (kubeapi/stowage/operation.h). Pure functions.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/clock.h"
#include "base/symbols.h"
#include "kubeapi/stowage/operation.h"

namespace stowage::statefulgroup {

using kubeapi::group::ContainerMark;
using kubeapi::group::decodeOperation;
using kubeapi::group::encodeOperation;
using kubeapi::group::Operation;
using kubeapi::group::OperationKind;

// Returns whether both marks describe the same run of a container. Image names cannot tell that: a
// tag can point to a new image, and the same image under a new name still causes a restart.
bool isSameRun(const ContainerMark& one, const ContainerMark& other);

// An in-place operation keeps the pod, and stays recorded on it until the change is complete.
inline bool isInPlace(OperationKind kind) {
  return kind == OperationKind::kInPlace || kind == OperationKind::kResize;
}

// Returns the id of an operation that happens at most once to an object. The id is deterministic,
// so that the operator computes the same one after a crash.
std::string operationId(const base::Symbol& uid, OperationKind kind, const base::Symbol& revision);

// Whether the id is that of a replacement.
bool isReplacement(std::string_view id);

// An operation that begins now, with an id that no other one has: a pod may reach the same revision
// in place several times, and the agent's first answer says nothing about the second change. The
// operator writes it on the pod before it asks any agent, and reads it from there afterwards.
Operation newOperation(const base::Symbol& pod_uid, OperationKind kind,
                       const base::Symbol& revision, base::WallTime now);
// Returns the start time that newOperation() encoded in the id, or nullopt if it has none.
std::optional<base::WallTime> begunAt(std::string_view id);

}  // namespace stowage::statefulgroup
