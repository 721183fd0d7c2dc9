// Wraps text to the width of the terminal. Output to a pipe or a file is not wrapped, so that grep
// finds whole sentences.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace stowage::kubectl {

inline constexpr std::size_t kUnlimitedWidth = std::string::npos;

// Returns $COLUMNS, or else the width of the terminal on standard output, or else kUnlimitedWidth.
std::size_t terminalWidth();
// The width for all output of the process. It is unlimited until main sets it, which must happen
// before threads start.
std::size_t lineWidth();
void setLineWidth(std::size_t width);

// Counts the characters of UTF-8 text, and ignores colour codes.
std::size_t widthOf(std::string_view text);

// Splits the text into at least one line. It breaks only at spaces, so that names stay whole.
std::vector<std::string> wrappedWords(std::string_view text, std::size_t width);
// Wraps each line that is too long, with a hanging indent. In such a line, the text of a
// shell::Command gets a line of its own and stays whole, so that it can be copied.
std::string fitted(std::string_view text, std::size_t width = lineWidth());

}  // namespace stowage::kubectl
