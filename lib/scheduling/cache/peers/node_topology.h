// NodeTopology maps each node index (slot) to its domain, with one flat array for each topology key
// in use. The array is built when a pod first needs it, and dropped with the last node that has the
// label. Keys that no node has therefore cost nothing. Single-threaded.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <unordered_map>
#include <vector>

#include "kubeapi/node.h"
#include "placement/cluster_state.h"

namespace stowage::scheduling {

using base::Symbol;

// A value of a topology key, numbered within its key.
using Domain = std::uint32_t;
inline constexpr Domain kNoDomain = 0;  // the node lacks the label

class KeyDomains {
 public:
  // Domain of each slot.
  [[nodiscard]] const std::vector<Domain>& of() const { return of_; }
  // One above the highest domain that may appear; at least 1, for kNoDomain.
  [[nodiscard]] std::size_t size() const { return nodes_.size(); }
  // Returns kNoDomain if no node has the value.
  [[nodiscard]] Domain find(const Symbol& value) const {
    const auto found = by_value_.find(value);
    return found == by_value_.end() ? kNoDomain : found->second;
  }
  [[nodiscard]] std::uint32_t nodesIn(Domain domain) const { return nodes_[domain]; }

 private:
  friend class NodeTopology;
  void set(placement::NodeIndex node, const Symbol* value);

  std::vector<Domain> of_;
  std::vector<std::uint32_t> nodes_{0};  // The node count of each domain, or 0 for an unused ID.
  std::vector<Symbol> values_{Symbol()};
  std::vector<Domain> free_;
  std::unordered_map<Symbol, Domain> by_value_;
};

class NodeTopology {
 public:
  void setNode(placement::NodeIndex slot, const kubeapi::NodePtr& node);
  void removeNode(placement::NodeIndex slot);

  // The domains of a key; null when no node has it. Valid until the next change of a node.
  [[nodiscard]] const KeyDomains* domains(const Symbol& key);
  // Nodes by slot; null where there is none.
  [[nodiscard]] const std::vector<kubeapi::NodePtr>& nodes() const { return nodes_; }
  // Changes with every change of labels or taints and with nodes that come or go.
  [[nodiscard]] std::uint64_t version() const { return version_; }
  // Reads every label again; false when something differs (debug and tests).
  [[nodiscard]] bool consistent() const;

 private:
  void countLabels(const kubeapi::Node& node, int delta);

  std::vector<kubeapi::NodePtr> nodes_;
  // The number of nodes with each label key.
  std::unordered_map<Symbol, std::uint32_t> label_keys_;
  std::unordered_map<Symbol, std::unique_ptr<KeyDomains>> keys_;
  std::uint64_t version_ = 1;
};

}  // namespace stowage::scheduling
