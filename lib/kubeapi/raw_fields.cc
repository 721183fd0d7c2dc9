#include "kubeapi/raw_fields.h"

#include <fmt/format.h>

#include <charconv>
#include <utility>
#include <vector>

#include "kubeapi/json_scan.h"

namespace stowage::kubeapi {
namespace {

// The depth of status.allocation.devices.config[].opaque, the deepest object with a raw field.
constexpr int kDeepestParent = 6;

// Parts of the object, in their order, and what stands in for each.
using Replacements = std::vector<std::pair<std::string_view, std::string>>;

std::string asHexString(std::string_view text) {
  std::string hex = "\"";
  for (const unsigned char byte : text) fmt::format_to(std::back_inserter(hex), "{:02x}", byte);
  return hex + '"';
}

// `parent` is the key of `text`, or of the array that it is in.
void findRawFields(std::string_view text, const std::string& parent, int depth,
                   Replacements& found) {
  for (JsonScan scan(text); scan.next();) {
    const std::string key(scan.isObject() ? scan.key() : parent);
    const std::string_view value = scan.value();
    if (value.empty()) return;
    if ((parent == "metadata" && key == "managedFields") ||
        (parent == "devices" && key == "data")) {
      found.emplace_back(value, "null");
    } else if (parent == "opaque" && key == "parameters") {
      found.emplace_back(value, asHexString(value));
    } else if (depth < kDeepestParent && (value.starts_with('{') || value.starts_with('['))) {
      findRawFields(value, key, depth + 1, found);
    }
  }
}

}  // namespace

std::optional<std::string> withoutRawFields(std::string_view object) {
  Replacements found;
  findRawFields(object, {}, 0, found);
  if (found.empty()) return std::nullopt;
  std::string text;
  const char* from = object.data();
  for (const auto& [part, replacement] : found) {
    const char* begin = part.data();
    text.append(from, begin).append(replacement);
    from = begin + part.size();
  }
  return text.append(from, object.data() + object.size());
}

std::string rawParameters(std::string_view text) {
  std::string raw;
  for (unsigned char byte = 0; text.size() >= 2; text.remove_prefix(2)) {
    const char* digits = text.data();
    if (std::from_chars(digits, digits + 2, byte, 16).ptr != digits + 2) return {};
    raw += static_cast<char>(byte);
  }
  return raw.starts_with('{') && JsonScan::lengthOfValue(raw) == raw.size() ? raw : "";
}

}  // namespace stowage::kubeapi
