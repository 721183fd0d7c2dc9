#include "scheduling/cache/peers/pod_counters.h"

#include <algorithm>
#include <utility>

namespace stowage::scheduling {

using placement::NodeIndex;

PodCounters::PodCounters(const NamespaceLabels& namespaces, ForPods for_pods,
                         std::size_t max_counters)
    : namespaces_(namespaces), for_pods_(std::move(for_pods)), max_counters_(max_counters) {}

void PodCounters::fill(const PodPredicate& predicate, SparseCounts& nodes) const {
  if (predicate.terms.empty()) return;
  for_pods_(predicate.terms.front(), [&](const kubeapi::Pod& pod, NodeIndex node) {
    if (selects(predicate, pod, namespaces_)) nodes.add(node);
  });
}

const SparseCounts& PodCounters::count(const PodPredicate& predicate) {
  const auto known = by_predicate_.find(&predicate);
  if (known != by_predicate_.end()) {
    auto& counters = poolOf(known->second->length).counters;
    counters.splice(counters.begin(), counters, known->second);
    return known->second->nodes;
  }
  const std::size_t length = lengthOf(predicate);
  CounterPool& pool = poolOf(length);
  while (!pool.counters.empty() &&
         (pool.counters.size() >= max_counters_ || pool.entries + length > pool.max_entries)) {
    drop(std::prev(pool.counters.end()));
  }
  pool.counters.push_front({predicate, {}, length});
  pool.entries += length;
  const Place fresh = pool.counters.begin();
  by_predicate_.emplace(&fresh->predicate, fresh);
  if (!fresh->predicate.terms.empty()) index_.insert(&*fresh, fresh->predicate.terms.front());
  fill(fresh->predicate, fresh->nodes);
  return fresh->nodes;
}

void PodCounters::drop(Place counter) {
  if (!counter->predicate.terms.empty()) index_.erase(&*counter, counter->predicate.terms.front());
  by_predicate_.erase(&counter->predicate);
  CounterPool& pool = poolOf(counter->length);
  pool.entries -= counter->length;
  pool.counters.erase(counter);
}

void PodCounters::podPlaced(const kubeapi::Pod& pod, NodeIndex node) {
  index_.candidates(pod.meta.ns, pod.meta.labels, [&](Counter& counter) {
    if (selects(counter.predicate, pod, namespaces_)) counter.nodes.add(node);
  });
}

void PodCounters::podLeft(const kubeapi::Pod& pod, NodeIndex node) {
  index_.candidates(pod.meta.ns, pod.meta.labels, [&](Counter& counter) {
    if (selects(counter.predicate, pod, namespaces_)) counter.nodes.remove(node);
  });
}

void PodCounters::dropCountedByLabels(CounterPool& pool) {
  for (Place counter = pool.counters.begin(); counter != pool.counters.end();) {
    const Place next = std::next(counter);
    const auto& terms = counter->predicate.terms;
    const bool by_labels = std::any_of(terms.begin(), terms.end(), [](const PodTerm& term) {
      return term.namespace_selector && !term.namespace_selector->requirements.empty();
    });
    if (by_labels) drop(counter);
    counter = next;
  }
}

void PodCounters::namespacesChanged() {
  dropCountedByLabels(short_);
  dropCountedByLabels(long_);
}

bool PodCounters::consistent() const {
  return std::all_of(by_predicate_.begin(), by_predicate_.end(), [&](const auto& known) {
    SparseCounts expected;
    fill(*known.first, expected);
    return expected == known.second->nodes;
  });
}

}  // namespace stowage::scheduling
