#include "dra/pool.h"

#include <algorithm>
#include <unordered_set>

#include "dra/shares.h"

namespace stowage::dra {
namespace {

bool namesRepeat(const std::vector<Slice*>& slices) {
  std::unordered_set<Symbol> names;
  for (const Slice* slice : slices) {
    for (const auto& device : slice->object->devices)
      if (!names.insert(device.name).second) return true;
  }
  return false;
}

// Keeps only the slices of the highest generation.
void addIfNewest(Slice& slice, std::vector<Slice*>& newest) {
  if (!newest.empty()) {
    const std::int64_t generation = newest.front()->object->pool_generation;
    if (slice.object->pool_generation < generation) return;
    if (slice.object->pool_generation > generation) newest.clear();
  }
  newest.push_back(&slice);
}

void numberCounters(const std::vector<Slice*>& slices, Layout& layout) {
  std::unordered_map<Symbol, std::unordered_map<Symbol, std::size_t>> numbers;
  for (const Slice* slice : slices) {
    for (const auto& set : slice->object->shared_counters) {
      const auto [entry, is_new] = numbers.try_emplace(set.name);
      if (!is_new) layout.counters_valid = false;
      for (const auto& [name, amount] : set.counters) {
        entry->second[name] = layout.total.size();
        layout.counter_names.push_back(name);
        layout.total.push_back(amount);
      }
    }
  }
  layout.free = layout.total;
  for (PoolDevice& device : layout.devices) {
    if (device.spec->alpha_field.view() == "valueFrom")
      layout.alpha_field = "counters with valueFrom";
    for (const auto& set : device.spec->consumes_counters) {
      if (!numbers.contains(set.name)) layout.counters_valid = false;
      const auto& of_set = numbers[set.name];
      for (const auto& [name, amount] : set.counters) {
        const auto number = of_set.find(name);
        if (number == of_set.end()) {
          layout.counters_valid = false;
        } else if (!amount.isZero()) {
          device.draws.push_back({number->second, &amount});
          if (amount.isNegative()) layout.has_negative_draws = true;
          if (device.holders->any()) layout.free[number->second] -= amount;
        }
      }
    }
  }
}

// A share still counts after the driver adds its domain to the name of a capacity, or removes it.
kubeapi::ResourceList consumedUnderBothNames(const kubeapi::AllocatedDevice& device) {
  kubeapi::ResourceList amounts = device.consumed_capacity;
  for (const auto& [name, amount] : device.consumed_capacity) {
    const Symbol other = otherSpellingOf(device.id.driver, name);
    if (kubeapi::findResource(device.consumed_capacity, other) == nullptr)
      amounts.emplace_back(other, amount);
  }
  return amounts;
}

}  // namespace

bool reaches(const kubeapi::DeviceNodes& nodes, const Symbol& node, const kubeapi::Labels* labels) {
  if (!nodes.name.empty()) return nodes.name == node;
  return nodes.all ||
         (nodes.selector && labels != nullptr && kubeapi::matches(*nodes.selector, *labels, node));
}

const kubeapi::DeviceNodes& nodesOf(const kubeapi::ResourceSlice& slice,
                                    const kubeapi::Device& device) {
  return slice.per_device_node_selection ? device.nodes : slice.nodes;
}

bool repels(const kubeapi::DeviceTaint& taint) {
  return taint.effect.view() == "NoSchedule" || taint.effect.view() == "NoExecute";
}

const Holders& Pool::holdersOf(const Symbol& device) const {
  const auto found = holders_.find(device);
  return found == holders_.end() ? kNoHolders : found->second;
}

bool Pool::concerns(const kubeapi::DeviceTaintRule& rule) const {
  return rule.selector && (rule.selector->driver.empty() || rule.selector->driver == key_.first) &&
         (rule.selector->pool.empty() || rule.selector->pool == key_.second) && repels(rule.taint);
}

void Pool::setSlice(const Symbol& name, const kubeapi::ResourceSlicePtr& slice) {
  forgetLayouts();
  if (slice == nullptr) {
    slices_.erase(name);
  } else {
    slices_[name] = {slice, {}};
  }
}

void Pool::forgetLayouts() {
  layouts_.clear();
  view_is_only_one_ = false;
}

bool Pool::changeHolders(const kubeapi::AllocatedDevice& device, bool hold) {
  const Symbol& name = device.id.device;
  const auto count = device.share_id ? &Holders::shares : &Holders::whole;
  if (!hold && holdersOf(name).*count == 0) return false;
  Holders& holders = holders_[name];
  const bool was_held = holders.any();
  holders.*count = hold ? holders.*count + 1 : holders.*count - 1;
  if (device.share_id) changeAmounts(holders.consumed, consumedUnderBothNames(device), hold);
  if (was_held == holders.any()) return device.share_id || holders.whole == (hold ? 1 : 0);

  for (auto& [slices, layout] : layouts_) {
    for (PoolDevice& each : layout.devices) {
      if (each.spec->name != name) continue;
      each.holders = hold ? &holders : &kNoHolders;
      for (const Draw& draw : each.draws) change(layout.free[draw.counter], *draw.amount, !hold);
    }
  }
  if (!hold) holders_.erase(name);
  return true;
}

bool Pool::isOverused(const Symbol& device) {
  const Holders& holders = holdersOf(device);
  if (holders.whole > 0 && holders.whole + holders.shares > 1) return true;
  const Layout& layout = layoutOf(newestSlices());
  for (const PoolDevice& each : layout.devices) {
    if (each.spec->name != device) continue;
    if (holders.shares > 0 && !hasRoom(*each.spec, holders.consumed, {})) return true;
    for (const Draw& draw : each.draws)
      if (layout.counters_valid && layout.free[draw.counter].isNegative()) return true;
  }
  return false;
}

std::vector<Slice*> Pool::newestSlices() {
  std::vector<Slice*> newest;
  for (auto& [name, slice] : slices_) addIfNewest(slice, newest);
  return newest;
}

const Layout& Pool::layoutOf(const std::vector<Slice*>& slices) {
  const auto [entry, is_new] = layouts_.try_emplace(slices);
  Layout& layout = entry->second;
  if (!is_new) return layout;
  std::size_t count = 0;
  for (const Slice* slice : slices) count += slice->object->devices.size();
  layout.devices.reserve(count);  // the spans must stay valid
  for (Slice* slice : slices) {
    for (const auto& spec : slice->object->devices) {
      layout.devices.push_back({slice, &spec, &holdersOf(spec.name)});
      std::ranges::copy_if(spec.taints, std::back_inserter(layout.devices.back().taints), repels);
    }
    layout.of_slice[slice] = std::span(layout.devices).last(slice->object->devices.size());
  }
  for (const auto& [name, rule] : rules_) {
    if (!concerns(*rule)) continue;
    const Symbol& only = rule->selector->device;
    for (PoolDevice& device : layout.devices)
      if (only.empty() || only == device.spec->name) device.taints.push_back(rule->taint);
  }
  layout.names_repeat = namesRepeat(slices);
  numberCounters(slices, layout);
  if (dialect_.refuses_negative_amounts &&
      (layout.has_negative_draws || std::ranges::any_of(layout.total, &Quantity::isNegative)))
    layout.counters_valid = false;
  return layout;
}

std::size_t Pool::countTaints(const Symbol& device) const {
  auto count = std::ranges::count_if(rules_, [&](const auto& each) {
    const kubeapi::DeviceTaintRule& rule = *each.second;
    return concerns(rule) && (rule.selector->device.empty() || rule.selector->device == device);
  });
  for (const auto& [name, slice] : slices_) {
    for (const kubeapi::Device& each : slice.object->devices) {
      if (each.name == device) count += std::ranges::count_if(each.taints, repels);
    }
  }
  return static_cast<std::size_t>(count);
}

const PoolView& Pool::viewFrom(const Symbol& node, const kubeapi::Labels* labels,
                               std::int64_t& steps) {
  if (view_is_only_one_) return view_;
  view_ = {};
  view_is_only_one_ = true;
  for (auto& [name, slice] : slices_) {
    const kubeapi::ResourceSlice& object = *slice.object;
    if (object.nodes.name != node) view_is_only_one_ = false;
    const auto reached = [&](const auto& slice_or_device) {
      --steps;
      return reaches(slice_or_device.nodes, node, labels);
    };
    if (object.per_device_node_selection ? std::ranges::any_of(object.devices, reached)
                                         : reached(object))
      addIfNewest(slice, view_.slices);
  }
  if (!view_.slices.empty()) judge(view_);
  return view_;
}

void Pool::judge(PoolView& view) {
  using enum PoolView::Health;
  const kubeapi::ResourceSlice& first = *view.slices.front()->object;
  // kube-scheduler looks at the slices of other nodes only if the node's own are not complete.
  const auto slices = std::ssize(view.slices) == first.slice_count ? view.slices : newestSlices();
  if (slices.front()->object->pool_generation != first.pool_generation) return;
  view.health = kIncomplete;
  if (std::ssize(slices) != first.slice_count) return;
  view.health = kInvalid;
  const Layout& layout = layoutOf(slices);
  if (!layout.counters_valid || (layout.names_repeat && namesRepeat(view.slices))) return;
  view.health = kUsable;
  view.layout = &layout;
  for (const Slice* slice : view.slices) {
    for (const auto& device : slice->object->devices)
      if (!device.binding_conditions.empty()) view.has_binding_conditions = true;
  }
}

}  // namespace stowage::dra
