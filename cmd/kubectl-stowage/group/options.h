// The arguments of the verbs for StatefulGroups. It is a plain value.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

namespace stowage::kubectl {

enum class Verb : std::uint8_t {
  kStatus,
  kHistory,
  kRollback,
  kRestart,
  kPause,
  kResume,
  kReplace,
  kSwitchover
};

struct Options {
  Verb verb = Verb::kStatus;
  std::string name;  // The name of the group. For `replace`, it is the name of the pod.
  bool json = false;
  bool watch = false;
  bool delete_claims = false;
  bool colours = false;  // Whether standard output shows colours. No flag sets this.
  std::optional<std::int64_t> to_revision;
  std::optional<int> shard;
  // The pod that should become the leader. If it is empty, any member may become the leader.
  std::string successor;
};

}  // namespace stowage::kubectl
