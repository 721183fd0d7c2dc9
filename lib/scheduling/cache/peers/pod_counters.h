// PodCounters: how many placed pods of each node match a predicate of a pod that is to be placed.
// All pods are counted when a predicate is first used. After that, the counter follows each pod
// event. Equal predicates share a counter. Beyond a limit, the least recently used counters are
// dropped. One tenant could fill memory with long predicates, so they have a smaller limit of their
// own. Single-threaded.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <unordered_map>

#include "scheduling/cache/peers/pod_terms.h"
#include "scheduling/cache/peers/selector_index.h"
#include "scheduling/cache/peers/sparse_counts.h"

namespace stowage::scheduling {

class PodCounters {
 public:
  static constexpr std::size_t kMaxCounters = 4096;
  // A predicate's length is the number of entries in its lists. It is short up to kMaxShortLength.
  // The other two constants limit the total length of all short and of all long predicates.
  static constexpr std::size_t kMaxShortLength = 128;
  static constexpr std::size_t kMaxShortEntries = 65'536;
  static constexpr std::size_t kMaxLongEntries = 16'384;

  // A ForPods function calls `visit` for every placed pod that `term` may select.
  using Visit = std::function<void(const kubeapi::Pod&, placement::NodeIndex)>;
  using ForPods = std::function<void(const PodTerm& term, const Visit& visit)>;
  PodCounters(const NamespaceLabels& namespaces, ForPods for_pods,
              std::size_t max_counters = kMaxCounters);
  PodCounters(const PodCounters&) = delete;
  PodCounters& operator=(const PodCounters&) = delete;

  // Matching pods by node. Valid until hundreds of other predicates are counted, or the labels of a
  // namespace change. For a long predicate, it is valid only until the next call.
  const SparseCounts& count(const PodPredicate& predicate);

  void podPlaced(const kubeapi::Pod& pod, placement::NodeIndex node);
  void podLeft(const kubeapi::Pod& pod, placement::NodeIndex node);
  // Labels of a namespace changed: counters that depend on them are counted again at their next
  // use.
  void namespacesChanged();
  [[nodiscard]] std::size_t size() const { return by_predicate_.size(); }
  // Returns the total length of the cached predicates plus the size of their index.
  [[nodiscard]] std::size_t entries() const {
    return short_.entries + long_.entries + index_.size();
  }

  // Recounts everything; false when something differs (debug and tests).
  [[nodiscard]] bool consistent() const;

 private:
  struct Counter {
    PodPredicate predicate;
    SparseCounts nodes;
    std::size_t length = 0;  // entries of the predicate's lists
  };
  struct CounterPool {
    std::size_t max_entries = 0;
    std::size_t entries = 0;
    std::list<Counter> counters;  // most recently used first
  };
  struct Hash {
    std::size_t operator()(const PodPredicate* predicate) const { return hashOf(*predicate); }
  };
  struct Equal {
    bool operator()(const PodPredicate* a, const PodPredicate* b) const { return *a == *b; }
  };
  using Place = std::list<Counter>::iterator;
  [[nodiscard]] CounterPool& poolOf(std::size_t length) {
    return length > kMaxShortLength ? long_ : short_;
  }
  void drop(Place counter);
  void dropCountedByLabels(CounterPool& pool);
  void fill(const PodPredicate& predicate, SparseCounts& nodes) const;

  const NamespaceLabels& namespaces_;
  const ForPods for_pods_;
  const std::size_t max_counters_;
  CounterPool short_{kMaxShortEntries, 0, {}};
  CounterPool long_{kMaxLongEntries, 0, {}};
  std::unordered_map<const PodPredicate*, Place, Hash, Equal> by_predicate_;
  SelectorIndex<Counter> index_;  // Indexes each counter by its predicate's first term.
};

}  // namespace stowage::scheduling
