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
  bool colours = false;  // It is not a flag, but says whether standard output shows colours.
  std::optional<std::int64_t> to_revision;
  std::optional<int> shard;
  std::string successor;  // The pod that should become the leader. If it is empty, any member may.
};

}  // namespace stowage::kubectl
