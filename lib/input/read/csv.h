// CsvReader: the records of a text in the format of RFC 4180, with any separator and any line ends.
// The text must outlive the reader. Not thread safe.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace stowage::input {

inline constexpr std::size_t kMaxCsvFields = 20000;  // more than a spreadsheet has columns

struct CsvRecord {
  std::size_t line = 0;  // where it begins, counted from 1
  // The fields in UTF-8, trimmed and without control characters. Trailing empty fields are removed.
  std::vector<std::string> fields;
  bool has_open_quote = false;       // an unclosed quote extended the record to the end of the text
  bool has_too_many_fields = false;  // reading has stopped at kMaxCsvFields

  // Empty if the record has no such column.
  [[nodiscard]] std::string field(std::size_t column) const {
    return column < fields.size() ? fields[column] : std::string();
  }
};

class CsvReader {
 public:
  CsvReader(std::string_view text, char separator) : text_(text), separator_(separator) {}

  // Returns the next record, or nullopt at the end of the text.
  std::optional<CsvRecord> next();

 private:
  std::string_view text_;
  char separator_;
  std::size_t line_ = 1;
};

// Formats a CSV field, quoted if necessary, and escaped so that it is never read as a formula.
std::string csvField(std::string_view text);

}  // namespace stowage::input
