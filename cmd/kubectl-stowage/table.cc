#include "cmd/kubectl-stowage/table.h"

#include <algorithm>
#include <array>

#include "base/one_line.h"

namespace stowage::kubectl {

namespace {

// By Tint, of ISO 6429: plain, green, yellow, bold red, bold.
constexpr std::array<std::string_view, 5> kTintCodes = {"\033[0m", "\033[32m", "\033[33m",
                                                        "\033[1;31m", "\033[1m"};

// Characters, not bytes: the first byte of each counts.
std::size_t widthOf(std::string_view text) {
  return static_cast<std::size_t>(std::count_if(text.begin(), text.end(), [](char c) {
    return (static_cast<unsigned char>(c) & 0xC0U) != 0x80U;
  }));
}

}  // namespace

Table::Table(const std::vector<std::string>& head) {
  auto& row = rows_.emplace_back();
  for (const std::string& name : head) row.emplace_back(name, Tint::kHead);
}

std::string painted(std::string_view text, Tint tint, bool colours) {
  const std::string_view code = kTintCodes.at(static_cast<std::size_t>(tint));
  if (!colours || tint == Tint::kPlain || text.empty()) return std::string(text);
  return std::string(code) + std::string(text) + std::string(kTintCodes.front());
}

std::string harmless(std::string_view text, bool colours) {
  std::string out;
  out.reserve(text.size());
  while (true) {
    const std::size_t at = text.find_first_of("\n\033");
    out += base::oneLine(text.substr(0, at));
    if (at == std::string_view::npos) return out;
    text.remove_prefix(at);
    std::string_view kept = text.front() == '\n' ? "\n" : " ";
    for (const std::string_view code : kTintCodes) {
      if (colours && text.starts_with(code)) kept = code;
    }
    out += kept;
    text.remove_prefix(kept.size());
  }
}

std::string Table::text(std::string_view indent, bool colours) const {
  constexpr std::size_t kWidest = 200;
  constexpr std::size_t kWidestLast = 2000;  // a message may end with a command
  auto rows = rows_;
  std::vector<std::size_t> widths;
  for (auto& row : rows) {
    widths.resize(std::max(widths.size(), row.size()));
    for (std::size_t i = 0; i < row.size(); ++i) {
      row[i].text = base::oneLine(row[i].text, i + 1 < row.size() ? kWidest : kWidestLast);
      if (row[i].text.empty() && i + 1 < row.size()) row[i].text = "-";
      widths[i] = std::max(widths[i], widthOf(row[i].text));
    }
  }
  std::string out;
  for (const auto& row : rows) {
    std::string line(indent);
    for (std::size_t i = 0; i < row.size(); ++i) {
      line += painted(row[i].text, row[i].tint, colours);
      if (i + 1 < row.size()) line.append(widths[i] - widthOf(row[i].text) + 2, ' ');
    }
    line.erase(line.find_last_not_of(' ') + 1);
    out += line + "\n";
  }
  return out;
}

std::string roughly(base::Duration duration) {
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

}  // namespace stowage::kubectl
