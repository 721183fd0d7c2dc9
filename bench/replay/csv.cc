#include "replay/csv.h"

#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <sstream>

namespace stowage::replay {
namespace {

std::vector<std::string> split(std::string line) {
  if (!line.empty() && line.back() == '\r') line.pop_back();
  std::vector<std::string> fields;
  std::stringstream stream(line);
  for (std::string field; std::getline(stream, field, ',');) fields.push_back(field);
  return fields;
}

}  // namespace

base::Result<Csv> Csv::read(const std::string& path, const std::vector<std::string>& columns) {
  std::ifstream file(path);
  if (!file) return base::fail(base::Code::kNotFound, path + ": cannot be read");
  std::string line;
  std::getline(file, line);
  const std::vector<std::string> header = split(line);
  std::vector<std::size_t> positions;
  for (const std::string& name : columns) {
    const auto found = std::ranges::find(header, name);
    if (found == header.end()) {
      return base::fail(base::Code::kInvalidArgument, path + ": no column " + name);
    }
    positions.push_back(static_cast<std::size_t>(found - header.begin()));
  }
  Csv table;
  while (std::getline(file, line)) {
    if (line.empty()) continue;
    const std::vector<std::string> fields = split(line);
    std::vector<std::string>& row = table.rows_.emplace_back();
    for (const std::size_t position : positions) {
      row.push_back(position < fields.size() ? fields[position] : "");
    }
  }
  return table;
}

double Csv::number(std::size_t row, std::size_t column) const {
  return std::strtod(text(row, column).c_str(), nullptr);
}

}  // namespace stowage::replay
