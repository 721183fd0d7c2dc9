// AttributeValues numbers the values that constraints compare. A list is the set of its items, and
// any other value is a set with one member. Equal sets have equal numbers. It lives for one call of
// allocate(), and charges its work on lists to that call's step budget. Not thread safe.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <tuple>
#include <vector>

#include "dra/dialect.h"
#include "kubeapi/resource_slices.h"

namespace stowage::dra {

using ValueId = std::size_t;
// The empty set, which is also the value of a missing attribute.
inline constexpr ValueId kNoValue = 0;

class AttributeValues {
 public:
  AttributeValues(const Dialect& dialect, std::int64_t& steps) : dialect_(dialect), steps_(steps) {}

  ValueId idOf(const kubeapi::DeviceAttribute& attribute);
  // Returns the set of the members that both sets have.
  ValueId common(ValueId a, ValueId b) {
    if (a == b) return a;
    return hasLists() ? commonOfLists(a, b) : kNoValue;
  }
  // Each member is the number of a single value.
  std::span<const ValueId> membersOf(ValueId id);
  [[nodiscard]] bool hasLists() const { return !lists_.empty(); }

 private:
  ValueId idOfItem(kubeapi::DeviceAttribute::Item item);
  ValueId idOfSet(std::vector<ValueId> sorted_members);
  ValueId commonOfLists(ValueId a, ValueId b);

  const Dialect& dialect_;
  std::int64_t& steps_;
  std::map<std::tuple<kubeapi::DeviceAttribute::Type, std::int64_t, base::Symbol>, ValueId> items_;
  std::map<std::vector<ValueId>, ValueId> lists_;
  std::vector<std::vector<ValueId>> members_;  // The set with the number n is at n - 1.
};

}  // namespace stowage::dra
