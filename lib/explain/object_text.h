// Formats amounts, taints, selectors and durations for people. The functions are pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/clock.h"
#include "base/plural.h"
#include "kubeapi/pod.h"
#include "kubeapi/quantity.h"
#include "kubeapi/selectors.h"

namespace stowage::explain {

using base::Symbol;

// Formats an amount in the units of kubeapi::ResourceAmounts, such as "3500m" of cpu or "7628Mi" of
// memory. The amount is rounded down to the unit that is shown.
std::string amountText(const Symbol& resource, std::int64_t amount);
kubeapi::Quantity quantityOf(const Symbol& resource, std::int64_t amount);

// Returns a text such as "dedicated=gpu:NoSchedule", which `kubectl taint` accepts.
std::string taintText(const kubeapi::Taint& taint);
// Returns a text such as "app=web,tier in (a,b)", or "all pods" for an empty selector.
std::string selectorText(const std::optional<kubeapi::LabelSelector>& selector);
std::string requirementText(const kubeapi::SelectorRequirement& requirement);
// Returns a text such as "1 node" or "3 nodes".
using base::counted;
// Joins the texts in the form "a, b and c".
std::string listed(const std::vector<std::string>& texts);
std::string podName(const kubeapi::Pod& pod);  // Returns NAMESPACE/NAME.

// Returns a rounded duration such as "42s", "5m", "3h" or "12d". A negative one becomes "0s".
std::string roughDuration(base::Duration duration);

}  // namespace stowage::explain
