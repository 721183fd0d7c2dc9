// What the header of a price list says of its columns. Pure functions.
#pragma once

#include <cstddef>
#include <initializer_list>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace stowage::input {

inline constexpr std::size_t kNoColumn = std::string::npos;

struct PriceColumns {
  std::size_t type = kNoColumn;
  std::size_t capacity_type = kNoColumn;
  std::size_t is_spot = kNoColumn;  // yes or no
  std::size_t region = kNoColumn;
  std::size_t location = kNoColumn;  // a region's code, or a name for people
  std::size_t currency = kNoColumn;
  std::size_t unit = kNoColumn;
  std::size_t month = kNoColumn;  // Google's price for a month, after its automatic discount
  std::size_t cpu = kNoColumn;
  std::size_t memory = kNoColumn;
  std::size_t gpus = kNoColumn;
  std::size_t max_pods = kNoColumn;
  std::size_t max_ips = kNoColumn;
  std::size_t max_interfaces = kNoColumn;
  // Columns that describe the machine or its terms, with the lettersOf() their names.
  std::vector<std::pair<std::size_t, std::string>> descriptions;
  // The likeliest of each kind; more than one is ambiguous.
  std::vector<std::size_t> prices;
  std::vector<std::size_t> spot_prices;
  bool has_other_prices = false;  // in columns that are not read
};
PriceColumns priceColumnsOf(const std::vector<std::string>& header);

// Of a header or a unit: "Monthly price", "Price per vCPU", "Total cost".
bool isNoHourlyNodePrice(std::string_view name);

// "Instance Type" and "instance_type" are "instancetype".
std::string lettersOf(std::string_view text);
// Whether `word` occurs without a letter directly before or after it.
bool hasWord(std::string_view text, std::string_view word);
using Words = std::initializer_list<std::string_view>;
bool isOneOf(std::string_view word, Words words);
bool hasOneOf(std::string_view text, Words parts);

}  // namespace stowage::input
