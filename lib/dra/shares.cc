#include "dra/shares.h"

#include <fmt/format.h>

#include <algorithm>
#include <limits>

namespace stowage::dra {
namespace {

using kubeapi::Quantity;
using kubeapi::ResourceList;

const Quantity* findAmount(const ResourceList& list, const base::Symbol& name) {
  const auto found = std::ranges::find(list, name, &ResourceList::value_type::first);
  return found == list.end() ? nullptr : &found->second;
}

bool isExactInMilli(const std::optional<Quantity>& amount) {
  return !amount || Quantity::fromMilli(amount->milliValue()) == *amount;
}

base::Result<Quantity> roundIntoRange(const Quantity& asked, const kubeapi::CapacityRange& range,
                                      const Dialect& dialect) {
  constexpr std::int64_t kLargest = std::numeric_limits<std::int64_t>::max();
  if (!range.min) return asked;
  if (asked < *range.min) return *range.min;
  if (!range.step || *range.step <= Quantity()) return asked;
  const auto refuse = [&](const std::string& before, const char* after) {
    return base::fail(base::Code::kInvalidArgument,
                      "capacity request cannot be represented in the device's range arithmetic: " +
                          before + asked.toString() + after);
  };
  const bool milli = dialect.fractional_ranges && isExactInMilli(range.min) &&
                     isExactInMilli(range.max) && isExactInMilli(range.step);
  if (milli && !isExactInMilli(asked))
    return refuse("request ", " is not a representable milli value");
  if (asked > Quantity::fromInteger(kLargest)) return refuse("request ", " exceeds MaxInt64");

  const auto units = [milli](const Quantity& amount) -> Quantity::Wide {
    return milli ? amount.milliValue() : amount.value();
  };
  const Quantity::Wide step = units(*range.step);
  const Quantity::Wide up =
      units(asked) + (step - (units(asked) - units(*range.min)) % step) % step;
  if (up > kLargest)
    return refuse("rounding request ", milli ? " up to the next step passes the milli-value range"
                                             : " up to the next step passes MaxInt64");
  const auto rounded = static_cast<std::int64_t>(up);
  if (milli && rounded % 1000 != 0) return Quantity::fromMilli(rounded);
  return Quantity::fromInteger(milli ? rounded / 1000 : rounded, dialect.rounds_in_format_of_step
                                                                     ? range.step->format()
                                                                     : Quantity::Format::kBinarySi);
}

base::Result<Quantity> amountByPolicy(const kubeapi::DeviceCapacity& capacity,
                                      const Quantity* asked, const Dialect& dialect) {
  if (asked != nullptr && asked->isNegative() && dialect.refuses_negative_amounts)
    return base::fail(base::Code::kInvalidArgument,
                      "capacity value is negative: request " + asked->toString());
  const auto& policy = capacity.policy;
  if (policy == nullptr) return asked == nullptr ? capacity.value : *asked;
  if (asked == nullptr) return policy->default_value.value_or(capacity.value);
  if (policy->valid_range) return roundIntoRange(*asked, *policy->valid_range, dialect);
  for (const Quantity& value : policy->valid_values)
    if (value >= *asked) return value;
  return *asked;
}

bool exceedsPolicy(const kubeapi::CapacityRequestPolicy& policy, const Quantity& amount) {
  if (policy.valid_range) return policy.valid_range->max && amount > *policy.valid_range->max;
  return !policy.valid_values.empty() && std::ranges::count(policy.valid_values, amount) == 0;
}

// Returns the requests under the names that the device uses, or nullopt if it lacks a capacity.
base::Result<std::optional<ResourceList>> inNamesOfDevice(const base::Symbol& driver,
                                                          const kubeapi::Device& device,
                                                          const ResourceList& requests,
                                                          const Dialect& dialect) {
  const auto has = [&](const base::Symbol& name) {
    return std::ranges::count(device.capacity, name, &kubeapi::DeviceCapacity::name) > 0;
  };
  ResourceList renamed = requests;
  for (auto& [name, amount] : renamed) {
    if (has(name)) continue;
    if (!dialect.qualifies_capacity_names) return std::nullopt;
    const base::Symbol other = otherSpellingOf(driver, name);
    if (!has(other)) return std::nullopt;
    if (findAmount(requests, other) != nullptr) {
      const std::string id = name.str().substr(name.view().find('/') + 1);
      return base::fail(base::Code::kInvalidArgument,
                        fmt::format(R"(capacity "{}" requested both as "{}" and as "{}")", id,
                                    name.view(), other.view()));
    }
    name = other;
  }
  return renamed;
}

}  // namespace

base::Symbol otherSpellingOf(const base::Symbol& driver, const base::Symbol& name) {
  const std::size_t slash = name.view().find('/');
  if (slash == std::string_view::npos) return driver.str() + "/" + name.str();
  if (name.view().substr(0, slash) != driver.view()) return name;
  return base::Symbol(name.view().substr(slash + 1));
}

base::Result<std::optional<ResourceList>> shareOf(const base::Symbol& driver,
                                                  const kubeapi::Device& device,
                                                  const kubeapi::DeviceSubRequest& request,
                                                  const Dialect& dialect) {
  auto requests = inNamesOfDevice(driver, device, request.capacity, dialect);
  if (!requests || !*requests) return requests;
  // A request that consumes nothing only needs a device that is large enough.
  const bool follows_policy = consumes(request, dialect);
  ResourceList share;
  share.reserve(device.capacity.size());
  bool allowed = true;
  for (const auto& capacity : device.capacity) {
    const Quantity* asked = findAmount(**requests, capacity.name);
    base::Result<Quantity> amount = asked != nullptr ? *asked : Quantity();
    if (follows_policy) amount = amountByPolicy(capacity, asked, dialect);
    if (!amount || amount->isNegative()) {
      std::string name = capacity.name.str();
      if (dialect.qualifies_capacity_names && name.find('/') == std::string::npos)
        name = driver.str() + "/" + name;
      return base::fail(base::Code::kInvalidArgument,
                        "capacity \"" + name + "\": " +
                            (amount ? "capacity value is negative" : amount.error().message()));
    }
    if (follows_policy && capacity.policy != nullptr && exceedsPolicy(*capacity.policy, *amount))
      allowed = false;
    share.emplace_back(capacity.name, *std::move(amount));
  }
  if (!allowed) return std::nullopt;
  return share;
}

bool hasRoom(const kubeapi::Device& device, const ResourceList& consumed,
             const ResourceList& share) {
  return std::ranges::all_of(device.capacity, [&](const kubeapi::DeviceCapacity& capacity) {
    Quantity sum;
    if (const Quantity* amount = findAmount(consumed, capacity.name)) sum = *amount;
    if (const Quantity* amount = findAmount(share, capacity.name)) sum += *amount;
    return sum <= capacity.value;
  });
}

double fullness(const kubeapi::Device& device, const ResourceList& consumed) {
  double most = 0;
  for (const auto& capacity : device.capacity) {
    const Quantity* amount = findAmount(consumed, capacity.name);
    if (amount == nullptr || capacity.value.isZero()) continue;
    most = std::max(most, static_cast<double>(amount->milliValue()) /
                              static_cast<double>(capacity.value.milliValue()));
  }
  return most;
}

void change(Quantity& sum, const Quantity& amount, bool add) {
  if (add) {
    sum += amount;
  } else {
    sum -= amount;
  }
}

void changeAmounts(ResourceList& sums, const ResourceList& amounts, bool add) {
  for (const auto& [name, amount] : amounts) {
    auto sum = std::ranges::lower_bound(sums, name, {}, &ResourceList::value_type::first);
    if (sum == sums.end() || sum->first != name) sum = sums.emplace(sum, name, Quantity());
    change(sum->second, amount, add);
    if (sum->second.isZero()) sums.erase(sum);
  }
}

}  // namespace stowage::dra
