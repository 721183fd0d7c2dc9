// The functions of sets, lists.range() and includes(). Source: cel-go ext/sets.go and ext/lists.go,
// v0.29.2, and k8s.io/apiserver pkg/cel/library/lists.go, v0.38.0-rc.0.
#include <fmt/format.h>

#include <algorithm>

#include "cel/functions.h"

namespace stowage::cel {

namespace {

bool listHas(const Value& list, const Value& wanted, Budget& budget) {
  return std::ranges::any_of(list.items(), [&](const Value& item) {
    return budget.steps < 0 || equals(wanted, item, budget).isBool(true);
  });
}

bool listHasAll(const Value& list, const Value& wanted, Budget& budget) {
  return std::ranges::all_of(wanted.items(),
                             [&](const Value& item) { return listHas(list, item, budget); });
}

Value containsAll(const Call& c) { return ofBool(listHasAll(c[0], c[1], c.budget)); }

Value containsAny(const Call& c) {
  return ofBool(std::ranges::any_of(
      c[0].items(), [&](const Value& item) { return listHas(c[1], item, c.budget); }));
}

Value containsSame(const Call& c) {
  return ofBool(listHasAll(c[0], c[1], c.budget) && listHasAll(c[1], c[0], c.budget));
}

// A selector with includes() keeps working when a driver turns an attribute into a list.
Value isOrContains(const Call& c) {
  return ofBool(c[0].is(Kind::kList) ? listHas(c[0], c[1], c.budget)
                                     : equals(c[0], c[1], c.budget).isBool(true));
}

Value rangeUpTo(const Call& c) {
  const std::int64_t size = c[0].number;
  if (size < 0) return ofError(fmt::format("lists.range: size must be non-negative, got {}", size));
  if (c[0].natural() > kMaxItems) return tooLarge();
  if (!c.budget.spend(c[0].natural())) return outOfSteps();
  std::vector<Value> items;
  items.reserve(c[0].natural());
  for (std::int64_t i = 0; i < size; ++i) items.push_back(ofInt(i));
  return ofItems(Kind::kList, std::move(items));
}

}  // namespace

Functions listFunctions() {
  return {{"sets.contains", "ll", containsAll},
          {"sets.intersects", "ll", containsAny},
          {"sets.equivalent", "ll", containsSame},
          {"includes", ".**", isOrContains},
          {"lists.range", "i", rangeUpTo}};
}

}  // namespace stowage::cel
