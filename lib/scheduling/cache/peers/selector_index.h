// SelectorIndex finds the terms that may select a pod, without visiting unrelated terms. A term
// that requires one label value is indexed by namespace and that label, and other terms by
// namespace alone. A term with many namespaces is stored once, under "any namespace". The result is
// a superset, so the caller must still evaluate each term. Does not own its entries.
// Single-threaded.
#pragma once

#include <algorithm>
#include <cstddef>
#include <unordered_map>
#include <vector>

#include "kubeapi/meta.h"
#include "scheduling/cache/peers/pod_terms.h"
#include "scheduling/hashing.h"

namespace stowage::scheduling {

template <typename T>
class SelectorIndex {
 public:
  void insert(T* entry, const PodTerm& term) {
    forPlaces(term, [&](const Place& place) { lists_[place].push_back(entry); });
  }
  void erase(T* entry, const PodTerm& term) {
    forPlaces(term, [&](const Place& place) {
      const auto found = lists_.find(place);
      if (found == lists_.end()) return;
      auto& list = found->second;
      const auto at = std::find(list.begin(), list.end(), entry);
      if (at == list.end()) return;
      *at = list.back();
      list.pop_back();
      if (list.empty()) lists_.erase(found);
    });
  }
  // Returns the number of index keys in use.
  [[nodiscard]] std::size_t size() const { return lists_.size(); }
  // Calls `use` once for each term that may select a pod with this namespace and these labels.
  template <typename Use>
  void candidates(const Symbol& ns, const kubeapi::Labels& labels, const Use& use) const {
    if (lists_.empty()) return;
    static const Symbol any;
    for (const Symbol* scope : {&ns, &any}) {
      if (scope == &ns && ns.empty()) continue;  // Avoid visiting `any` twice.
      visit({*scope, Symbol(), Symbol()}, use);
      for (const auto& [key, value] : labels) {
        if (!key.empty()) visit({*scope, key, value}, use);
      }
    }
  }

 private:
  struct Place {
    Symbol ns;   // empty: any namespace
    Symbol key;  // empty: found by namespace alone
    Symbol value;
    friend bool operator==(const Place&, const Place&) = default;
  };
  struct Hash {
    std::size_t operator()(const Place& place) const noexcept {
      HashBuilder hash;
      hash.add(place.ns);
      hash.add(place.key);
      hash.add(place.value);
      return hash.value();
    }
  };

  template <typename Use>
  void visit(const Place& place, const Use& use) const {
    const auto found = lists_.find(place);
    if (found == lists_.end()) return;
    for (T* entry : found->second) use(*entry);
  }

  // Calls `use` with each index key of the term. A pod matches at most one of them, because it has
  // one namespace and one value for each label.
  template <typename Use>
  static void forPlaces(const PodTerm& term, const Use& use) {
    if (!term.selector) return;
    Place place;
    for (const auto& requirement : term.selector->requirements) {
      if (requirement.op != kubeapi::SelectorOperator::kIn || requirement.values.size() != 1) {
        continue;
      }
      place.key = requirement.key;
      place.value = requirement.values.front();
      break;
    }
    if (term.namespace_selector || term.namespaces.size() > kMaxNamespaces) {
      use(place);
      return;
    }
    for (const Symbol& ns : term.namespaces) {
      place.ns = ns;
      use(place);
    }
  }

  static constexpr std::size_t kMaxNamespaces = 16;

  std::unordered_map<Place, std::vector<T*>, Hash> lists_;
};

}  // namespace stowage::scheduling
