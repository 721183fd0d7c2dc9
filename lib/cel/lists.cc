// sets.contains() and lists.range(). Source: cel-go ext/sets.go and ext/lists.go, v0.29.2.
#include <fmt/format.h>

#include <algorithm>

#include "cel/functions.h"

namespace stowage::cel {

namespace {

Value containsAll(const Call& c) {
  const auto is_in_first = [&](const Value& wanted) {
    return std::ranges::any_of(c[0].items(), [&](const Value& item) {
      return c.budget.steps < 0 || equals(wanted, item, c.budget).isBool(true);
    });
  };
  return ofBool(std::ranges::all_of(c[1].items(), is_in_first));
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
  return {{"sets.contains", "ll", containsAll}, {"lists.range", "i", rangeUpTo}};
}

}  // namespace stowage::cel
