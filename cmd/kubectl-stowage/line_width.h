// Fits text to the width of the terminal. A pipe or a file gets whole lines, for grep.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace stowage::kubectl {

inline constexpr std::size_t kUnlimitedWidth = std::string::npos;

// $COLUMNS, else that of the terminal on standard output.
std::size_t terminalWidth();
// For all output of the process. Unlimited until main sets it, before threads start.
std::size_t lineWidth();
void setLineWidth(std::size_t width);

// Characters, not bytes, and without the codes of tints.
std::size_t widthOf(std::string_view text);
// Where a command begins that reaches to the end of the line; npos: there is none.
std::size_t commandIn(std::string_view line);

// Breaks only at blanks, so that names stay whole. Never empty.
std::vector<std::string> wrappedWords(std::string_view text, std::size_t width);
// Wraps each line that is too long, with a hanging indent. A command gets a line of its own, and
// stays whole so that it can be copied.
std::string fitted(std::string_view text, std::size_t width = lineWidth());

}  // namespace stowage::kubectl
