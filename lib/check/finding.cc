#include "check/finding.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>

#include "base/one_line.h"

namespace stowage::check {

std::string_view nameOf(Severity severity) {
  constexpr std::array<std::string_view, 3> kNames = {"good", "note", "wrong"};
  return kNames.at(static_cast<std::size_t>(severity));
}

bool anyWrong(const std::vector<CheckFinding>& findings) {
  return std::any_of(findings.begin(), findings.end(),
                     [](const auto& finding) { return finding.severity == Severity::kWrong; });
}

std::string checkText(const std::vector<CheckFinding>& findings, const SeverityPainter& paint) {
  std::string text;
  for (const CheckFinding& finding : findings) {
    const std::string name = fmt::format("{:<6}", nameOf(finding.severity));
    text +=
        (paint ? paint(name, finding.severity) : name) + " " + base::oneLine(finding.text) + "\n";
    if (!finding.next.empty()) text += "       -> " + base::oneLine(finding.next) + "\n";
    for (const std::string& command : finding.commands)
      text += "          " + base::oneLine(command) + "\n";
  }
  return text;
}

std::string checkJson(const std::vector<CheckFinding>& findings) {
  using Json = nlohmann::ordered_json;
  Json list = Json::array();
  for (const CheckFinding& finding : findings) {
    Json one = {
        {"severity", nameOf(finding.severity)}, {"check", finding.check}, {"text", finding.text}};
    if (!finding.next.empty()) one["next"] = finding.next;
    if (!finding.commands.empty()) one["commands"] = finding.commands;
    list.push_back(std::move(one));
  }
  const Json out = {{"ok", !anyWrong(findings)}, {"findings", std::move(list)}};
  return base::escapeInJson(out.dump(2, ' ', false, Json::error_handler_t::replace)) + "\n";
}

}  // namespace stowage::check
