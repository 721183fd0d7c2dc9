// PodsByLabels finds the placed pods that may match a selector without reading the others. Each pod
// has a 64-bit Bloom filter of its labels, stored in one array. Scanning 100,000 filters is quicker
// than reading 1,000 pods. Single-threaded. Does not own the pods, whose labels must not change
// while they are in here.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <unordered_map>
#include <vector>

#include "kubeapi/selectors.h"
#include "scheduling/cache/node_info.h"

namespace stowage::scheduling {

class PodsByLabels {
 public:
  void insert(const CachedPod& pod) {
    std::uint64_t bits = 0;
    for (const auto& [key, value] : pod.pod->meta.labels) bits |= bitsOf(key, value);
    entries_.push_back({bits, &pod});
    places_[&pod] = entries_.size() - 1;
  }
  void erase(const CachedPod& pod) {
    const auto found = places_.find(&pod);
    if (found == places_.end()) return;
    const std::size_t place = found->second;
    entries_[place] = entries_.back();
    places_[entries_[place].pod] = place;
    entries_.pop_back();
    places_.erase(found);
    if (entries_.size() < entries_.capacity() / 4) entries_.shrink_to_fit();
  }
  [[nodiscard]] bool empty() const { return entries_.empty(); }

  // Calls `use` for each matching pod and some false positives, or for all pods if there is no
  // selector.
  template <typename Use>
  void candidates(const std::optional<kubeapi::LabelSelector>& selector, const Use& use) const {
    const std::uint64_t needed = selector ? bitsOf(*selector) : 0;
    for (const Entry& entry : entries_) {
      if ((entry.bits & needed) == needed) use(*entry.pod);
    }
  }

 private:
  struct Entry {
    std::uint64_t bits = 0;
    const CachedPod* pod = nullptr;
  };

  static std::uint64_t bitsOf(const base::Symbol& key, const base::Symbol& value) {
    constexpr std::uint64_t kOdd = 0x9e3779b97f4a7c15ULL;
    const std::uint64_t hash = (key.hash() * kOdd ^ value.hash()) * kOdd;
    return std::uint64_t{1} << (hash >> 58) | std::uint64_t{1} << (hash >> 52 & 63) |
           std::uint64_t{1} << (hash >> 46 & 63);
  }
  // Returns the filter bits of the labels that every matching pod must have.
  static std::uint64_t bitsOf(const kubeapi::LabelSelector& selector) {
    std::uint64_t bits = 0;
    for (const kubeapi::SelectorRequirement& rule : selector.requirements) {
      if (rule.op == kubeapi::SelectorOperator::kIn && rule.values.size() == 1)
        bits |= bitsOf(rule.key, rule.values.front());
    }
    return bits;
  }

  std::vector<Entry> entries_;
  std::unordered_map<const CachedPod*, std::size_t> places_;
};

}  // namespace stowage::scheduling
