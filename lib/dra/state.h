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
  // With the number of slices that put each pool here.
  using PoolIndex = std::map<Pool*, std::size_t, ByKey>;

  Dialect dialect{kubeapi::SchedulerFeatures()};
  bool serves_extended_resources = kubeapi::SchedulerFeatures().dra_extended_resource;
  std::unordered_map<Symbol, kubeapi::DeviceClassPtr> classes;
  // By extended resource. Nullopt: a class has changed.
  std::optional<std::unordered_map<Symbol, const kubeapi::DeviceClass*>> serving;
  TaintRules rules;
  std::map<Pool::Key, Pool> pools;
  std::unordered_map<Symbol, kubeapi::ResourceSlicePtr> slices;
  // Pools that select their nodes, or reach all, are under the empty name.
  std::unordered_map<Symbol, PoolIndex> pools_of_node;
  SelectorCache selectors;
};

}  // namespace stowage::dra
