// Table: text in columns, for people. What comes from the cluster is made harmless for terminals.
// Belongs to one thread.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/clock.h"
#include "cmd/kubectl-stowage/line_width.h"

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

// As it is, or with the codes of its tint around it.
std::string painted(std::string_view text, Tint tint, bool colours);

// `text` with no control characters but line ends and, if `colours`, the codes of tints. The last
// step before the terminal. Text of others needs base::oneLine all the same, or it can forge a
// line.
std::string harmless(std::string_view text, bool colours);

class Table {
 public:
  explicit Table(const std::vector<std::string>& head);
  // Without a line for the names of columns.
  static Table withoutHead() { return Table(); }

  // As many cells as there are columns; an empty cell is shown as "-", but for the last one.
  void add(std::vector<Cell> cells) { rows_.push_back(std::move(cells)); }
  // Each row begins after `indent`; nothing stands after its last cell. To fit `width`, text wraps
  // in its column. The columns that still find no room stand below their row, with their names.
  [[nodiscard]] std::string text(std::string_view indent = "", bool colours = false,
                                 std::size_t width = lineWidth()) const;

 private:
  Table() = default;
  std::vector<std::vector<Cell>> rows_;
  bool has_head_ = false;
};

// "42s", "5m", "3h", "12d": about how long, never below zero.
std::string roughly(base::Duration duration);

}  // namespace stowage::kubectl
