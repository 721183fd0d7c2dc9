// Csv: a table with a header line, as the published traces have it: no quotes, no escapes. Plain
// value.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "base/status.h"

namespace stowage::replay {

class Csv {
 public:
  // Errors: the file cannot be read, or one of these columns is missing.
  static base::Result<Csv> read(const std::string& path, const std::vector<std::string>& columns);

  [[nodiscard]] std::size_t rows() const { return rows_.size(); }
  // Empty where the row is too short. `column` is an index into the columns given to read().
  [[nodiscard]] const std::string& text(std::size_t row, std::size_t column) const {
    return rows_[row][column];
  }
  // An empty field is 0, and so is one that holds no number.
  [[nodiscard]] double number(std::size_t row, std::size_t column) const;
  [[nodiscard]] std::int64_t integer(std::size_t row, std::size_t column) const {
    return static_cast<std::int64_t>(number(row, column));
  }

 private:
  std::vector<std::vector<std::string>> rows_;
};

}  // namespace stowage::replay
