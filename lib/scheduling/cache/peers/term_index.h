// TermIndex: the affinity and anti-affinity terms of placed pods, by the pods that they select. For
// a pod that is to be placed, it finds the terms that select the pod, and the nodes of their
// owners. Equal terms are held once, so the cost follows the number of workloads, not of pods.
// Terms of pods with more than kMaxRuleEntries do not count. Single-threaded.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <unordered_map>

#include "scheduling/cache/peers/pod_terms.h"
#include "scheduling/cache/peers/selector_index.h"
#include "scheduling/cache/peers/sparse_counts.h"

namespace stowage::scheduling {

enum class TermKind : std::uint8_t { kRequiredAffinity, kRequiredAnti, kPreferred };

class TermIndex {
 public:
  struct Group {
    TermKind kind = TermKind::kRequiredAnti;
    std::int64_t weight = 0;  // Set only for kPreferred. It is negative for anti-affinity.
    Symbol topology_key;
    PodTerm term;
    SparseCounts owners;  // pods with this term, by node
  };

  explicit TermIndex(const NamespaceLabels& namespaces) : namespaces_(namespaces) {}
  TermIndex(const TermIndex&) = delete;
  TermIndex& operator=(const TermIndex&) = delete;

  void podPlaced(const kubeapi::Pod& pod, placement::NodeIndex node);
  void podLeft(const kubeapi::Pod& pod, placement::NodeIndex node);

  // Calls `use` for each term that selects `incoming`.
  template <typename Use>
  void matching(const kubeapi::Pod& incoming, const Use& use) const {
    if (groups_.empty()) return;
    index_.candidates(incoming.meta.ns, incoming.meta.labels, [&](const Group& group) {
      if (selects(group.term, incoming, namespaces_, UnknownNamespace::kNoLabels)) use(group);
    });
  }
  [[nodiscard]] std::size_t size() const { return groups_.size(); }
  [[nodiscard]] std::size_t places() const { return index_.size(); }
  // Some required anti-affinity may distinguish replicas by their own labels (replica_labels.h).
  [[nodiscard]] bool nameReplicas() const { return naming_replicas_ > 0; }
  // Whether both hold the same terms of the same owners (debug and tests).
  [[nodiscard]] bool sameAs(const TermIndex& other) const;

 private:
  struct Hash {
    std::size_t operator()(const Group* group) const noexcept;
  };
  struct Equal {
    bool operator()(const Group* a, const Group* b) const noexcept;
  };
  static bool namesReplicas(const Group& group);
  template <typename Use>
  static void forTerms(const kubeapi::Pod& pod, const Use& use);

  const NamespaceLabels& namespaces_;
  std::unordered_map<const Group*, std::unique_ptr<Group>, Hash, Equal> groups_;
  SelectorIndex<Group> index_;
  std::size_t naming_replicas_ = 0;  // The number of groups for which namesReplicas() is true.
};

}  // namespace stowage::scheduling
