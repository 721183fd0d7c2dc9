// A result of `kubectl stowage check`, and its text and JSON forms. The functions are pure.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace stowage::check {

enum class Severity : std::uint8_t { kGood, kNote, kWrong };
std::string_view nameOf(Severity severity);  // Returns "good", "note" or "wrong".

struct CheckFinding {
  Severity severity = Severity::kNote;
  std::string check;  // The name of the rule, such as "leader". Scripts rely on it.
  std::string text;
  std::string next;                        // What the user should do. It may be empty.
  std::vector<std::string> commands = {};  // The lines of a shell script that does that.
};

bool anyWrong(const std::vector<CheckFinding>& findings);

// Returns the name of a severity with the terminal's codes for its colour.
using SeverityPainter = std::function<std::string(const std::string& name, Severity severity)>;
std::string checkText(const std::vector<CheckFinding>& findings, const SeverityPainter& paint = {});
std::string checkJson(const std::vector<CheckFinding>& findings);

}  // namespace stowage::check
