// Hourly prices of instance types, from CSV as spreadsheets save it. docs/prices.md has the format.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/status.h"

namespace stowage::input {

enum class CapacityType : std::uint8_t { kAny, kOnDemand, kSpot, kReserved };

struct PriceList {
  struct Row {
    std::size_t line = 0;
    std::string instance_type;  // in lower case, like the region
    std::string region;         // empty: any
    CapacityType capacity_type = CapacityType::kAny;
    double price = 0;
  };
  std::string name;          // of the file
  std::vector<Row> rows;     // those that have a price
  std::string currency;      // as the file writes it; empty: it names none
  std::string columns_read;  // their names, if the file has other prices, too
};

// "-" is standard input. An error names the file and the line.
base::Result<PriceList> readPriceList(const std::string& path);
base::Result<PriceList> parsePriceList(std::string_view text, const std::string& name);

}  // namespace stowage::input
