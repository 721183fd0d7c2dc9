#include "cmd/kubectl-stowage/table.h"

#include <algorithm>
#include <array>
#include <numeric>

#include "base/one_line.h"

namespace stowage::kubectl {

namespace {

// By Tint, of ISO 6429: plain, green, yellow, bold red, bold.
constexpr std::array<std::string_view, 5> kTintCodes = {"\033[0m", "\033[32m", "\033[33m",
                                                        "\033[1;31m", "\033[1m"};

using TableRow = std::vector<Cell>;

constexpr std::size_t kColumnGap = 2;
// Text in a narrower column is hard to read.
constexpr std::size_t kNarrowestText = 24;

// Of the first `columns` columns, so that they fit into `room`. Empty: they cannot.
std::vector<std::size_t> columnWidths(const std::vector<TableRow>& rows, std::size_t columns,
                                      bool has_head, std::size_t room) {
  std::vector<std::size_t> widths(columns);
  std::vector<std::size_t> of_body(columns);
  std::vector<std::size_t> least(columns);
  for (const TableRow& row : rows) {
    const bool is_head = has_head && &row == &rows.front();
    for (std::size_t i = 0; i < std::min(columns, row.size()); ++i) {
      const std::string& text = row[i].text;
      const std::size_t whole = widthOf(text);
      widths[i] = std::max(widths[i], whole);
      if (!is_head) of_body[i] = std::max(of_body[i], whole);
      if (room == kUnlimitedWidth) continue;
      const std::size_t limit = commandIn(text) != std::string::npos ? whole : kNarrowestText;
      if (!is_head) least[i] = std::max(least[i], std::min(whole, limit));
      for (const std::string& word : wrappedWords(text, 1))
        least[i] = std::max(least[i], widthOf(word));
    }
  }
  std::size_t sum = std::accumulate(widths.begin(), widths.end(), (columns - 1) * kColumnGap);
  // Heads wrap first, then the widest texts.
  for (const bool heads_only : {true, false}) {
    const auto slack = [&](std::size_t i) {
      return widths[i] - std::min(widths[i], std::max(least[i], heads_only ? of_body[i] : 0));
    };
    for (; sum > room; --sum) {
      std::size_t widest = 0;
      for (std::size_t i = 1; i < columns; ++i) widest = slack(i) > slack(widest) ? i : widest;
      if (slack(widest) == 0) break;
      --widths[widest];
    }
  }
  return sum <= room ? widths : std::vector<std::size_t>();
}

std::string rowText(const TableRow& row, const std::vector<std::size_t>& widths,
                    std::string_view indent, bool colours) {
  std::vector<std::vector<std::string>> cells;
  std::size_t height = 1;
  for (std::size_t i = 0; i < std::min(widths.size(), row.size()); ++i)
    height = std::max(height, cells.emplace_back(wrappedWords(row[i].text, widths[i])).size());
  std::string out;
  for (std::size_t at = 0; at < height; ++at) {
    std::string line(indent);
    for (std::size_t i = 0; i < cells.size(); ++i) {
      const std::string text = at < cells[i].size() ? cells[i][at] : "";
      line += painted(text, row[i].tint, colours);
      line.append(widths[i] - widthOf(text) + kColumnGap, ' ');
    }
    line.erase(line.find_last_not_of(' ') + 1);
    if (!line.empty() || widths.size() >= row.size()) out += line + "\n";
  }
  return out;
}

}  // namespace

Table::Table(const std::vector<std::string>& head) : has_head_(true) {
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

std::string Table::text(std::string_view indent, bool colours, std::size_t width) const {
  constexpr std::size_t kWidest = 200;
  constexpr std::size_t kWidestLast = 2000;  // a message may end with a command
  auto rows = rows_;
  std::size_t columns = 0;
  for (TableRow& row : rows) {
    columns = std::max(columns, row.size());
    for (std::size_t i = 0; i < row.size(); ++i) {
      row[i].text = base::oneLine(row[i].text, i + 1 < row.size() ? kWidest : kWidestLast);
      if (row[i].text.empty() && i + 1 < row.size()) row[i].text = "-";
    }
  }
  const std::size_t room = width == kUnlimitedWidth ? width : width - indent.size();
  std::vector<std::size_t> widths;
  for (; columns > 0 && widths.empty(); --columns)
    widths = columnWidths(rows, columns, has_head_, room);
  std::string out;
  for (const TableRow& row : rows) {
    out += rowText(row, widths, indent, colours);
    if (has_head_ && &row == &rows.front()) continue;
    for (std::size_t i = widths.size(); i < row.size(); ++i) {
      if (row[i].text.find_first_not_of(" -") == std::string::npos) continue;
      const std::string name = has_head_ && i < rows[0].size() ? rows[0][i].text + ": " : "";
      out += fitted(std::string(indent) + (i == 0 ? "" : "  ") + name +
                        painted(row[i].text, row[i].tint, colours) + "\n",
                    width);
    }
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
