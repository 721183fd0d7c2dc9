#include "explain/object_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string_view>

#include "kubeapi/encode.h"

namespace stowage::explain {
namespace {

using kubeapi::Quantity;
using kubeapi::SelectorOperator;

constexpr std::int64_t kKi = 1024;
constexpr std::int64_t kMi = kKi * kKi;
constexpr std::int64_t kGi = kKi * kMi;

bool isBytes(std::string_view resource) {
  return resource == "memory" || resource == "ephemeral-storage" ||
         resource.starts_with("hugepages-");
}

std::string bytesText(std::int64_t bytes) {
  constexpr std::int64_t kDecimalsFrom =
      64 * kGi;  // From this size, a tenth of a Gi is precise enough.
  constexpr std::int64_t kNextUnitFrom = 10'000;
  constexpr std::array<std::string_view, 4> kUnits = {"Gi", "Ti", "Pi", "Ei"};
  std::size_t unit = 0;
  for (; bytes / kGi >= kNextUnitFrom; bytes /= kKi) ++unit;
  if (bytes % kGi == 0) return fmt::format("{}{}", bytes / kGi, kUnits.at(unit));
  if (bytes >= kDecimalsFrom)
    return fmt::format("{}.{}{}", bytes / kGi, bytes % kGi * 10 / kGi, kUnits.at(unit));
  if (bytes >= kMi) return fmt::format("{}Mi", bytes / kMi);
  return bytes >= kKi ? fmt::format("{}Ki", bytes / kKi) : std::to_string(bytes);
}

std::string valuesText(const std::vector<Symbol>& values) {
  std::string text;
  for (const Symbol& value : values) {
    if (!text.empty()) text += ",";
    text += value.view();
  }
  return text;
}

}  // namespace

std::string amountText(const Symbol& resource, std::int64_t amount) {
  if (amount < 0) return "-" + amountText(resource, -std::max(amount, -INT64_MAX));
  if (resource.view() == "cpu") return Quantity::fromMilli(amount).toString();
  if (amount == 0 || !isBytes(resource.view())) return std::to_string(amount);
  return bytesText(amount);
}

Quantity quantityOf(const Symbol& resource, std::int64_t amount) {
  if (resource.view() == "cpu") return Quantity::fromMilli(amount);
  return Quantity::fromInteger(amount, isBytes(resource.view()) ? Quantity::Format::kBinarySi
                                                                : Quantity::Format::kDecimalSi);
}

std::string taintText(const kubeapi::Taint& taint) {
  return fmt::format("{}{}{}:{}", taint.key.view(), taint.value.empty() ? "" : "=",
                     taint.value.view(), kubeapi::nameOf(taint.effect));
}

std::string requirementText(const kubeapi::SelectorRequirement& requirement) {
  const std::string_view key = requirement.key.view();
  const std::string values = valuesText(requirement.values);
  switch (requirement.op) {
    case SelectorOperator::kIn:
      return requirement.values.size() == 1 ? fmt::format("{}={}", key, values)
                                            : fmt::format("{} in ({})", key, values);
    case SelectorOperator::kNotIn:
      return fmt::format("{} notin ({})", key, values);
    case SelectorOperator::kExists:
      return std::string(key);
    case SelectorOperator::kDoesNotExist:
      return fmt::format("!{}", key);
    case SelectorOperator::kGt:
      return fmt::format("{}>{}", key, values);
    case SelectorOperator::kLt:
      return fmt::format("{}<{}", key, values);
    case SelectorOperator::kInvalid:
      break;
  }
  return fmt::format("{} ({})", key, values);
}

std::string selectorText(const std::optional<kubeapi::LabelSelector>& selector) {
  if (!selector) return "no pods";
  if (selector->requirements.empty()) return "all pods";
  std::string text;
  for (const auto& requirement : selector->requirements) {
    if (!text.empty()) text += ",";
    text += requirementText(requirement);
  }
  return text;
}

std::string listed(const std::vector<std::string>& texts) {
  std::string text;
  for (std::size_t i = 0; i < texts.size(); ++i) {
    if (i > 0) text += i + 1 == texts.size() ? " and " : ", ";
    text += texts[i];
  }
  return text;
}

std::string podName(const kubeapi::Pod& pod) {
  return fmt::format("{}/{}", pod.meta.ns.view(), pod.meta.name.view());
}

std::string roughDuration(base::Duration duration) {
  const auto seconds =
      std::max<std::int64_t>(std::chrono::duration_cast<std::chrono::seconds>(duration).count(), 0);
  constexpr std::int64_t kMinute = 60;
  constexpr std::int64_t kHour = 60 * kMinute;
  constexpr std::int64_t kDay = 24 * kHour;
  if (seconds < 2 * kMinute) return std::to_string(seconds) + "s";
  if (seconds < 2 * kHour) return std::to_string(seconds / kMinute) + "m";
  if (seconds < 2 * kDay) return std::to_string(seconds / kHour) + "h";
  return std::to_string(seconds / kDay) + "d";
}

}  // namespace stowage::explain
