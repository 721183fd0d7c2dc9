// Names of the objects that a StatefulGroup owns. Pure; values. With naming Sharded, two groups of
// one namespace never need the same name. With naming StatefulSet, pods and claims have the names
// that a StatefulSet would give them, so another owner may have an object of that name. The
// operator never changes such an object.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "kubeapi/stowage/stateful_group.h"

namespace stowage::statefulgroup {

// Identifies a member by its position in the group. The identity outlives the member's pods.
struct Replica {
  int shard = 0;
  int ordinal = 0;
  friend auto operator<=>(const Replica&, const Replica&) = default;
};

// Parses a shard index or an ordinal. It must have at most five digits, and no sign or leading
// zero.
std::optional<int> parseIndex(std::string_view text);

class Names {
 public:
  explicit Names(const kubeapi::StatefulGroup& group);

  // Returns false if the group uses the names of a StatefulSet.
  [[nodiscard]] bool sharded() const { return sharded_; }
  // "<group>-<shard>-<ordinal>", or "<group>-<ordinal>" with naming StatefulSet. Also the name of
  // its own Service.
  [[nodiscard]] std::string pod(Replica replica) const;
  [[nodiscard]] std::string claim(std::string_view claim_template, Replica replica) const;
  // The Service that gives pods their DNS names: "<group>-<shard>-peers", or what a StatefulSet
  // would name.
  [[nodiscard]] std::string headlessService(int shard) const;
  [[nodiscard]] std::string groupService() const { return group_ + "-members"; }
  [[nodiscard]] std::string clientService(int shard) const;
  [[nodiscard]] std::string roleService(int shard, std::string_view role) const;
  [[nodiscard]] std::string budget(int shard) const;
  [[nodiscard]] std::string revision(std::string_view hash) const;

  // Returns the member that has this pod name, or nullopt if the name does not fit the group.
  [[nodiscard]] std::optional<Replica> replicaOf(std::string_view pod_name) const;

 private:
  [[nodiscard]] std::string shardPrefix(int shard) const;

  std::string group_;
  bool sharded_;
  std::string headless_;
};

}  // namespace stowage::statefulgroup
