#include "conformance/scheduler/missing_drivers.h"

#include <algorithm>
#include <regex>
#include <string>

namespace stowage::conformance {
namespace {

using nlohmann::json;

constexpr const char* kPhrase = " CSI driver is not installed on the node";

// Replaces all reasons about missing drivers with one total of the affected nodes. For example, "1
// a.example.com CSI driver ..., 2 b.example.com CSI driver ..." gives a total of 3.
std::string addUp(const std::string& text) {
  static const std::regex kReason("(?:([0-9]+) )?[^ ]+" + std::string(kPhrase) + "(?:, )?");
  static const std::regex kLeftComma(", (\\.|$)");
  int nodes = 0;
  for (std::sregex_iterator found(text.begin(), text.end(), kReason), end; found != end; ++found) {
    nodes += (*found)[1].matched ? std::stoi((*found)[1]) : 1;
  }
  const std::string rest = std::regex_replace(text, kReason, "");
  return std::regex_replace(rest, kLeftComma, "$1") +
         " Nodes without a CSI driver: " + std::to_string(nodes);
}

}  // namespace

bool namesMissingDriver(const json& answer) {
  if (answer.is_string()) {
    return answer.get_ref<const std::string&>().find(kPhrase) != std::string::npos;
  }
  return answer.is_structured() && std::ranges::any_of(answer, namesMissingDriver);
}

json withoutMissingDrivers(const json& answer) {
  if (!namesMissingDriver(answer)) return answer;
  if (answer.is_string()) return addUp(answer.get_ref<const std::string&>());
  json out = answer;
  for (json& each : out) each = withoutMissingDrivers(each);
  return out;
}

}  // namespace stowage::conformance
