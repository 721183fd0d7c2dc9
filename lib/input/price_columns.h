// Identifies the columns of a price list from its header. Pure functions.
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
  std::size_t is_spot = kNoColumn;  // a column whose values are yes or no
  std::size_t region = kNoColumn;
  std::size_t location = kNoColumn;  // a region's code or display name
  std::size_t currency = kNoColumn;
  std::size_t unit = kNoColumn;
  std::size_t month = kNoColumn;  // Google's price for a month, after its automatic discount
  std::size_t cpu = kNoColumn;
  std::size_t memory = kNoColumn;
  std::size_t gpus = kNoColumn;
  std::size_t max_pods = kNoColumn;
  std::size_t max_ips = kNoColumn;
  std::size_t max_interfaces = kNoColumn;
  // The other columns, each with its position and its name as normalised by lettersOf().
  std::vector<std::pair<std::size_t, std::string>> descriptions;
  // The best candidates for the price and the spot price. Several entries mean that it is
  // ambiguous.
  std::vector<std::size_t> prices;
  std::vector<std::size_t> spot_prices;
  bool has_other_prices = false;  // the list has further price columns that are not read
};
PriceColumns priceColumnsOf(const std::vector<std::string>& header);

// Returns true if a header or unit means something other than the hourly price of a node, such as
// "Monthly price", "Price per vCPU" or "Total cost".
bool isNoHourlyNodePrice(std::string_view name);

// Returns only the letters, in lower case: "Instance Type" becomes "instancetype".
std::string lettersOf(std::string_view text);
// Whether `word` occurs without a letter directly before or after it.
bool hasWord(std::string_view text, std::string_view word);
using Words = std::initializer_list<std::string_view>;
bool isOneOf(std::string_view word, Words words);
bool hasOneOf(std::string_view text, Words parts);

}  // namespace stowage::input
