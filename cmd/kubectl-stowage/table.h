// Prints text in columns. Control characters in the cells are replaced, because their text may come
// from the cluster. A Table is not thread safe.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "cmd/kubectl-stowage/line_width.h"
#include "explain/object_text.h"

namespace stowage::kubectl {

// How a cell looks on a terminal that shows colours.
enum class Tint : std::uint8_t { kPlain, kGood, kCare, kBad, kHead };

struct Cell {
  // NOLINTNEXTLINE(google-explicit-constructor): rows are written as lists of texts
  Cell(std::string t, Tint look = Tint::kPlain) : text(std::move(t)), tint(look) {}
  Cell(const char* t) : text(t) {}  // NOLINT(google-explicit-constructor): likewise
  std::string text;
  Tint tint = Tint::kPlain;
};

// Surrounds the text with the colour codes of the tint if `colours` is true.
std::string painted(std::string_view text, Tint tint, bool colours);

// Replaces all control characters except newlines and, if `colours` is true, the codes of tints. It
// is the last step before printing. Untrusted text must still pass through base::oneLine() first,
// or it could add a forged line.
std::string harmless(std::string_view text, bool colours);

class Table {
 public:
  explicit Table(const std::vector<std::string>& head);
  // Returns a table that has no header row.
  static Table withoutHead() { return Table(); }

  // Adds a row with one cell for each column. An empty cell is shown as "-", except in the last
  // column.
  void add(std::vector<Cell> cells) { rows_.push_back(std::move(cells)); }
  // Each line starts with `indent`, and has no trailing spaces. To fit `width`, text wraps within
  // its column. Columns that still do not fit are printed below their row, with their names.
  [[nodiscard]] std::string text(std::string_view indent = "", bool colours = false,
                                 std::size_t width = lineWidth()) const;

 private:
  Table() = default;
  std::vector<std::vector<Cell>> rows_;
  bool has_head_ = false;
};

using explain::roughDuration;

}  // namespace stowage::kubectl
