// Options: what the command line asks of a StatefulGroup. Value type.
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
  std::string name;  // of the group, or of the pod
  bool json = false;
  bool watch = false;
  bool colours = false;  // not typed: as standard output is
  std::optional<std::int64_t> to_revision;
  std::optional<int> shard;
  std::string successor;  // the pod that should lead; empty: any
};

}  // namespace stowage::kubectl
