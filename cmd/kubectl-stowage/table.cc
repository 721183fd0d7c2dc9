#include "cmd/kubectl-stowage/table.h"

#include <algorithm>
#include <array>
#include <numeric>

#include "base/one_line.h"
#include "shell/terminal.h"

namespace stowage::kubectl {

namespace {

// The ISO 6429 codes in the order of Tint: plain, green, yellow, bold red and bold.
constexpr std::array<std::string_view, 5> kTintCodes = {"\033[0m", "\033[32m", "\033[33m",
                                                        "\033[1;31m", "\033[1m"};

using TableRow = std::vector<Cell>;

constexpr std::size_t kColumnGap = 2;
// Text in a narrower column is hard to read.
constexpr std::size_t kMinTextWidth = 24;

// Returns column widths that make the first `columns` columns fit into `max_width`. The result is
// empty if they cannot fit.
std::vector<std::size_t> columnWidths(const std::vector<TableRow>& rows, std::size_t columns,
                                      bool has_head, std::size_t max_width) {
  std::vector<std::size_t> widths(columns);
  std::vector<std::size_t> body_widths(columns);
  std::vector<std::size_t> min_widths(columns);
  for (const TableRow& row : rows) {
    const bool is_head = has_head && &row == &rows.front();
    for (std::size_t i = 0; i < std::min(columns, row.size()); ++i) {
      const std::string& text = row[i].text;
      const std::size_t whole = widthOf(text);
      widths[i] = std::max(widths[i], whole);
      if (!is_head) body_widths[i] = std::max(body_widths[i], whole);
      if (max_width == kUnlimitedWidth) continue;
      const std::size_t limit =
          shell::Terminal::firstCommandIn(text).empty() ? kMinTextWidth : whole;
      if (!is_head) min_widths[i] = std::max(min_widths[i], std::min(whole, limit));
      for (const std::string& word : wrappedWords(text, 1))
        min_widths[i] = std::max(min_widths[i], widthOf(word));
    }
  }
  std::size_t sum = std::accumulate(widths.begin(), widths.end(), (columns - 1) * kColumnGap);
  // Save space by wrapping the headers first, and then the cells that can shrink most.
  for (const bool heads_only : {true, false}) {
    const auto slack = [&](std::size_t i) {
      return widths[i] -
             std::min(widths[i], std::max(min_widths[i], heads_only ? body_widths[i] : 0));
    };
    for (; sum > max_width; --sum) {
      std::size_t widest = 0;
      for (std::size_t i = 1; i < columns; ++i) widest = slack(i) > slack(widest) ? i : widest;
      if (slack(widest) == 0) break;
      --widths[widest];
    }
  }
  return sum <= max_width ? widths : std::vector<std::size_t>();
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
  constexpr std::size_t kMaxCellBytes = 200;
  // The last column may be longer, because it can hold a message that ends with a command.
  constexpr std::size_t kMaxLastCellBytes = 2000;
  auto rows = rows_;
  std::size_t columns = 0;
  for (TableRow& row : rows) {
    columns = std::max(columns, row.size());
    for (std::size_t i = 0; i < row.size(); ++i) {
      row[i].text =
          base::oneLine(row[i].text, i + 1 < row.size() ? kMaxCellBytes : kMaxLastCellBytes);
      if (row[i].text.empty() && i + 1 < row.size()) row[i].text = "-";
    }
  }
  const std::size_t max_width = width == kUnlimitedWidth ? width : width - indent.size();
  std::vector<std::size_t> widths;
  for (; columns > 0 && widths.empty(); --columns)
    widths = columnWidths(rows, columns, has_head_, max_width);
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

}  // namespace stowage::kubectl
