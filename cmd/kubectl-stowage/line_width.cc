#include "cmd/kubectl-stowage/line_width.h"

#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <cstdlib>

#include "shell/terminal.h"

namespace stowage::kubectl {
namespace {

constexpr std::size_t kMinTerminalWidth = 40;
constexpr std::size_t kMaxHangingIndent = 12;

std::size_t g_line_width = kUnlimitedWidth;

// Returns the indent of continuation lines. If the line starts with a marker such as "note:", "1."
// or "->", or with a word and two spaces, continuation lines align with the text that follows.
std::size_t hangingIndentOf(std::string_view line) {
  const std::size_t indent = line.find_first_not_of(' ');
  const std::size_t end = line.find(' ', indent);
  const std::size_t next = line.find_first_not_of(' ', end);
  if (next == std::string_view::npos) return indent;
  std::string_view first = line.substr(indent, end - indent);
  if (first.ends_with("\033[0m")) first.remove_suffix(4);
  const bool is_marker = next > end + 1 || first.ends_with(':') || first.ends_with('.') ||
                         first == "->" || first == "-";
  const std::size_t marker_width = widthOf(line.substr(0, next));
  if (!is_marker) return indent;
  return marker_width <= kMaxHangingIndent ? marker_width : indent + 2;
}

// `first` is the width of the first line, and `later` is the width of the others.
std::vector<std::string> wrapped(std::string_view text, std::size_t first, std::size_t later) {
  std::vector<std::string> lines(1);
  for (std::size_t used = 0; !text.empty();) {
    const std::size_t blanks = text.find_first_not_of(' ');
    if (blanks == std::string_view::npos) break;
    std::size_t end = text.find(' ', blanks);
    // Do not separate a number from its percent sign.
    if (end != std::string_view::npos && text.substr(end).starts_with(" %"))
      end = text.find(' ', end + 1);
    std::string_view word = text.substr(0, end);
    text.remove_prefix(word.size());
    if (used > 0 && used + widthOf(word) > (lines.size() == 1 ? first : later)) {
      lines.emplace_back();
      used = 0;
      word.remove_prefix(blanks);
    }
    lines.back() += word;
    used += widthOf(word);
  }
  return lines;
}

std::string fittedLine(std::string_view line, std::size_t width) {
  if (widthOf(line) <= width || line.find_first_not_of(' ') == std::string_view::npos)
    return std::string(line);
  const std::string_view command = shell::Terminal::firstCommandIn(line);
  const std::size_t start =
      command.empty() ? line.size() : static_cast<std::size_t>(command.data() - line.data());
  // Punctuation and colour codes directly after the command stay on its line.
  const std::size_t end = std::min(line.find(' ', start + command.size()), line.size());
  const std::string_view prose = line.substr(0, start);
  const std::size_t hang = std::min(hangingIndentOf(line), width / 2);
  std::string text;
  for (const std::string& each : wrapped(prose, width, width - hang)) {
    // Reduce the indent if a long name would not fit otherwise.
    const std::size_t spare_width = width - std::min(width, widthOf(each));
    if (!text.empty()) text += "\n" + std::string(std::min(hang, spare_width), ' ');
    text += each;
  }
  if (command.empty()) return text;
  const bool starts_line = prose.find_first_not_of(" ->") == std::string_view::npos;
  text = starts_line ? std::string(prose) : text + "\n" + std::string(hang + 2, ' ');
  text += line.substr(start, end - start);
  if (const std::size_t rest = line.find_first_not_of(' ', end); rest != std::string_view::npos)
    text += "\n" + fittedLine(std::string(hang, ' ').append(line.substr(rest)), width);
  return text;
}

}  // namespace

std::size_t terminalWidth() {
  const char* given = std::getenv("COLUMNS");
  const std::string_view text = given == nullptr ? "" : given;
  std::size_t width = 0;
  std::from_chars(text.data(), text.data() + text.size(), width);
  winsize size{};
  if (width == 0 && ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0) width = size.ws_col;
  return width == 0 ? kUnlimitedWidth : std::max(width, kMinTerminalWidth);
}

std::size_t lineWidth() { return g_line_width; }
void setLineWidth(std::size_t width) { g_line_width = width; }

std::size_t widthOf(std::string_view text) {
  std::size_t width = 0;
  bool in_code = false;
  for (const char c : text) {
    in_code |= c == '\033';
    if (!in_code && (static_cast<unsigned char>(c) & 0xC0U) != 0x80U) ++width;
    in_code &= c != 'm';
  }
  return width;
}

std::vector<std::string> wrappedWords(std::string_view text, std::size_t width) {
  return wrapped(text, width, width);
}

std::string fitted(std::string_view text, std::size_t width) {
  std::string out;
  while (true) {
    const std::size_t end = text.find('\n');
    out += fittedLine(text.substr(0, end), width);
    if (end == std::string_view::npos) return out;
    out += '\n';
    text.remove_prefix(end + 1);
  }
}

}  // namespace stowage::kubectl
