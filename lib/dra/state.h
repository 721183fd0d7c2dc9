// Inventory::State: what the inventory shares with the other files of this library.
#pragma once

#include "dra/dialect.h"
#include "dra/inventory.h"
#include "dra/pool.h"

namespace stowage::dra {

struct Inventory::State {
  struct ByKey {
    bool operator()(const Pool* a, const Pool* b) const { return a->key() < b->key(); }
  };
  // Maps each pool to the number of times that its slices and devices refer to the node.
  using PoolIndex = std::map<Pool*, std::size_t, ByKey>;

  Dialect dialect{kubeapi::SchedulerFeatures()};
  bool serves_extended_resources = kubeapi::SchedulerFeatures().dra_extended_resource;
  std::unordered_map<Symbol, kubeapi::DeviceClassPtr> classes;
  // Caches the class that serves each extended resource. It is reset when a class changes.
  std::optional<std::unordered_map<Symbol, const kubeapi::DeviceClass*>> serving;
  TaintRules rules;
  std::map<Pool::Key, Pool> pools;
  std::unordered_map<Symbol, kubeapi::ResourceSlicePtr> slices;
  // Keyed by node name. Pools with a node selector or allNodes are stored under the empty name.
  std::unordered_map<Symbol, PoolIndex> pools_of_node;
  SelectorCache selectors;
};

}  // namespace stowage::dra
