#include "dra/inventory.h"

#include <algorithm>
#include <tuple>

#include "dra/state.h"

namespace stowage::dra {
namespace {

using kubeapi::Device;
using kubeapi::ResourceSlice;

// The empty name stands for any node.
using NodeNames = std::vector<Symbol>;

void addNodes(const kubeapi::DeviceNodes& nodes, NodeNames& names) {
  if (!nodes.name.empty() || nodes.all || nodes.selector) names.push_back(nodes.name);
}

void addNodes(const ResourceSlice& slice, NodeNames& names) {
  addNodes(slice.nodes, names);
  if (!slice.per_device_node_selection) return;
  for (const Device& device : slice.devices) addNodes(device.nodes, names);
}

void addNodes(const Pool& pool, NodeNames& names) {
  for (const auto& [name, slice] : pool.slices()) addNodes(*slice.object, names);
}

AffectedNodes affected(NodeNames names) {
  if (std::ranges::any_of(names, &Symbol::empty)) return {.names = {}, .all = true};
  std::ranges::sort(names);
  names.erase(std::ranges::unique(names).begin(), names.end());
  return {.names = std::move(names)};
}

bool sameCapacity(const kubeapi::DeviceCapacity& a, const kubeapi::DeviceCapacity& b) {
  return a.name == b.name && a.value == b.value &&
         (a.policy != nullptr && b.policy != nullptr ? *a.policy == *b.policy
                                                     : a.policy == b.policy);
}

bool sameDevice(const Device& a, const Device& b) {
  const auto fields = [](const Device& each) {
    return std::tie(each.name, each.attributes, each.consumes_counters, each.nodes, each.taints,
                    each.binding_conditions, each.binding_failure_conditions, each.binds_to_node,
                    each.allow_multiple_allocations, each.alpha_field);
  };
  return fields(a) == fields(b) && std::ranges::equal(a.capacity, b.capacity, sameCapacity);
}

bool sameSpec(const ResourceSlice& a, const ResourceSlice& b) {
  const auto fields = [](const ResourceSlice& each) {
    return std::tie(each.driver, each.pool, each.pool_generation, each.slice_count, each.nodes,
                    each.per_device_node_selection, each.shared_counters,
                    each.skip_node_operations);
  };
  return fields(a) == fields(b) && std::ranges::equal(a.devices, b.devices, sameDevice);
}

bool sameSpec(const kubeapi::DeviceClass& a, const kubeapi::DeviceClass& b) {
  return a.selectors == b.selectors && a.config == b.config &&
         a.extended_resource_name == b.extended_resource_name &&
         a.extended_resource_capacity == b.extended_resource_capacity &&
         a.meta.creation_time == b.meta.creation_time;
}

bool sameSpec(const kubeapi::DeviceTaintRule& a, const kubeapi::DeviceTaintRule& b) {
  return a.selector == b.selector && a.taint == b.taint;
}

// Stores the object, or removes the entry if it is null. Returns the previous object, which may be
// null. If the spec is unchanged, keeps the previous object and returns nullopt.
template <typename Map, typename Ptr>
std::optional<Ptr> replaceObject(Map& objects, const Symbol& name, const Ptr& object) {
  const auto found = objects.find(name);
  Ptr former = found == objects.end() ? nullptr : found->second;
  if (former == object || (former != nullptr && object != nullptr && sameSpec(*former, *object)))
    return std::nullopt;
  if (object == nullptr) {
    objects.erase(found);
  } else {
    objects[name] = object;
  }
  return former;
}

void changeSlice(Inventory::State& state, const Symbol& name,
                 const kubeapi::ResourceSlicePtr& slice, bool add, NodeNames& changed) {
  const Pool::Key key{slice->driver, slice->pool};
  Pool& pool = state.pools.try_emplace(key, key, state.rules, state.dialect).first->second;
  pool.setSlice(name, add ? slice : nullptr);
  NodeNames nodes;
  addNodes(*slice, nodes);
  for (const Symbol& node : nodes) {
    auto& index = state.pools_of_node[node];
    if (add) {
      ++index[&pool];
    } else if (--index[&pool] == 0) {
      index.erase(&pool);
    }
    if (index.empty()) state.pools_of_node.erase(node);
    changed.push_back(node);
  }
  addNodes(pool, changed);  // Any slice can change whether the whole pool is complete.
  if (pool.empty()) state.pools.erase(key);
}

AffectedNodes changeAllocation(Inventory::State& state, const kubeapi::Allocation& allocation,
                               bool hold) {
  NodeNames changed;
  for (const auto& held : allocation.devices) {
    if (held.admin_access) continue;
    const Pool::Key key{held.id.driver, held.id.pool};
    Pool& pool = state.pools.try_emplace(key, key, state.rules, state.dialect).first->second;
    if (pool.changeHolders(held, hold)) {
      bool draws = false;
      for (const auto& [name, slice] : pool.slices()) {
        for (const Device& device : slice.object->devices) {
          if (device.name != held.id.device) continue;
          // All nodes of the slice are affected, because selectors run on each free device of a
          // slice and can return an error there.
          addNodes(*slice.object, changed);
          if (!device.consumes_counters.empty()) draws = true;
        }
      }
      if (draws) addNodes(pool, changed);
    }
    if (pool.empty()) state.pools.erase(key);
  }
  return affected(std::move(changed));
}

}  // namespace

Inventory::Inventory() : state_(std::make_unique<State>()) {}
Inventory::~Inventory() = default;

void Inventory::setFeatures(const kubeapi::SchedulerFeatures& features) {
  state_->dialect = Dialect(features);
  for (auto& [key, pool] : state_->pools) pool.forgetLayouts();
  state_->serves_extended_resources = features.dra_extended_resource;
}

AffectedNodes Inventory::set(const Symbol& name, const kubeapi::ResourceSlicePtr& slice) {
  const auto former = replaceObject(state_->slices, name, slice);
  if (!former) return {};
  NodeNames changed;
  if (*former != nullptr) changeSlice(*state_, name, *former, false, changed);
  if (slice != nullptr) changeSlice(*state_, name, slice, true, changed);
  return affected(std::move(changed));
}

AffectedNodes Inventory::set(const Symbol& name, const kubeapi::DeviceClassPtr& device_class) {
  if (!replaceObject(state_->classes, name, device_class)) return {};
  state_->serving.reset();
  return {.names = {}, .all = true};
}

AffectedNodes Inventory::set(const Symbol& name, const kubeapi::DeviceTaintRulePtr& rule) {
  const auto former = replaceObject(state_->rules, name, rule);
  if (!former) return {};
  NodeNames changed;
  for (auto& [key, pool] : state_->pools) {
    for (const auto* each : {former->get(), rule.get()}) {
      if (each == nullptr || !pool.concerns(*each)) continue;
      pool.forgetLayouts();
      const Symbol& only = each->selector->device;
      for (const auto& [slice_name, slice] : pool.slices()) {
        for (const Device& device : slice.object->devices)
          if (only.empty() || only == device.name)
            addNodes(nodesOf(*slice.object, device), changed);
      }
    }
  }
  return affected(std::move(changed));
}

AffectedNodes Inventory::hold(const kubeapi::Allocation& allocation) {
  return changeAllocation(*state_, allocation, true);
}

AffectedNodes Inventory::release(const kubeapi::Allocation& allocation) {
  return changeAllocation(*state_, allocation, false);
}

const kubeapi::DeviceId* Inventory::findConflict(const kubeapi::Allocation& allocation) const {
  for (const auto& held : allocation.devices) {
    if (held.admin_access) continue;
    const auto pool = state_->pools.find({held.id.driver, held.id.pool});
    if (pool != state_->pools.end() && pool->second.isOverused(held.id.device)) return &held.id;
  }
  return nullptr;
}

std::size_t Inventory::countTaints(const kubeapi::Allocation& allocation) const {
  std::size_t count = 0;
  for (const auto& held : allocation.devices) {
    const auto pool = state_->pools.find({held.id.driver, held.id.pool});
    if (pool != state_->pools.end()) count += pool->second.countTaints(held.id.device);
  }
  return count;
}

const kubeapi::DeviceClass* Inventory::findClass(const Symbol& name) const {
  const auto found = state_->classes.find(name);
  return found == state_->classes.end() ? nullptr : found->second.get();
}

const kubeapi::DeviceClass* Inventory::classServing(const Symbol& extended_resource) const {
  if (!state_->serves_extended_resources || state_->classes.empty()) return nullptr;
  if (!state_->serving) {
    auto& serving = state_->serving.emplace();
    for (const auto& [name, each] : state_->classes) {
      serving[std::string(kubeapi::kDeviceClassPrefix) + name.str()] = each.get();
      if (each->extended_resource_name.empty()) continue;
      // The newer class wins, then the lower name.
      const kubeapi::DeviceClass*& best = serving[each->extended_resource_name];
      if (best == nullptr || std::tie(best->meta.creation_time, each->meta.name) <
                                 std::tie(each->meta.creation_time, best->meta.name))
        best = each.get();
    }
  }
  const auto found = state_->serving->find(extended_resource);
  return found == state_->serving->end() ? nullptr : found->second;
}

bool Inventory::isServedBy(const Symbol& extended_resource, const Symbol& driver) const {
  const auto names_driver = [&](const kubeapi::DeviceSelector& selector) {
    return selector.expression.view().find(driver.view()) != std::string_view::npos;
  };
  return std::ranges::any_of(state_->classes, [&](const auto& each) {
    return each.second->extended_resource_name == extended_resource &&
           (each.first == driver || std::ranges::any_of(each.second->selectors, names_driver));
  });
}

const kubeapi::CounterSet* Inventory::findCounterSet(const ResourceSlice& of_pool,
                                                     const Symbol& name) const {
  const auto pool = state_->pools.find({of_pool.driver, of_pool.pool});
  if (pool == state_->pools.end()) return nullptr;
  for (const auto& [slice_name, slice] : pool->second.slices()) {
    if (slice.object->pool_generation != of_pool.pool_generation) continue;
    for (const auto& set : slice.object->shared_counters)
      if (set.name == name) return &set;
  }
  return nullptr;
}

}  // namespace stowage::dra
