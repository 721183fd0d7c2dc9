#include "input/price_columns.h"

#include <algorithm>
#include <map>

#include "base/text.h"

namespace stowage::input {
namespace {

// Exports have a column for each way to pay and each operating system. 0: it is not read.
int likelihoodOfPrice(const std::string& name) {
  if (hasOneOf(name, {"reserved", "savings", "commit", "windows", "rhel", "sles", "suse"}))
    return 0;
  if (isNoHourlyNodePrice(name)) return 1;
  if (isOneOf(name, {"price", "spotprice", "retailprice"})) return 4;
  return hasOneOf(name, {"ondemand", "payasyougo"}) ? 3 : 2;
}

}  // namespace

std::string lettersOf(std::string_view text) {
  std::string letters = base::lowerCase(text);
  std::erase_if(letters, [](char c) { return c < 'a' || c > 'z'; });
  return letters;
}

bool isOneOf(std::string_view word, Words words) { return std::ranges::count(words, word) > 0; }

bool hasOneOf(std::string_view text, Words parts) {
  return std::ranges::any_of(
      parts, [&](std::string_view part) { return text.find(part) != std::string_view::npos; });
}

bool isNoHourlyNodePrice(std::string_view name) {
  const std::string letters = lettersOf(name);
  return hasOneOf(letters, {"month", "year", "annual", "week", "day", "daily", "minute", "second",
                            "cpu", "core", "gib", "pergb", "cents", "total"}) ||
         letters.ends_with("mo") || hasOneOf(name, {"720", "730", "744"});
}

PriceColumns priceColumnsOf(const std::vector<std::string>& header) {
  PriceColumns columns;
  std::map<int, std::vector<std::size_t>> prices;  // by likelihood
  std::map<int, std::vector<std::size_t>> spot_prices;
  std::size_t all_prices = 0;
  for (std::size_t i = 0; i < header.size(); ++i) {
    const std::string name = lettersOf(header[i]);
    if (isOneOf(name, {"instancetype", "instancetypes", "machinetype", "vmsize", "apiname",
                       "armskuname"}) ||
        (columns.type == kNoColumn && isOneOf(name, {"instance", "type", "nodetype", "sku"}))) {
      columns.type = i;
    } else if (isOneOf(name, {"capacitytype", "lifecycle", "termtype", "pricingmodel"}) ||
               (columns.capacity_type == kNoColumn && name == "purchaseoption")) {
      columns.capacity_type = i;
    } else if (isOneOf(name, {"spot", "isspot", "preemptible"})) {
      columns.is_spot = i;
    } else if (isOneOf(name, {"region", "regioncode", "armregionname"})) {
      columns.region = i;
    } else if (name == "location") {
      columns.location = i;
    } else if (isOneOf(name, {"currency", "currencycode"})) {
      columns.currency = i;
    } else if (isOneOf(name, {"unit", "unitofmeasure", "period", "per"})) {
      columns.unit = i;
    } else if (hasOneOf(name, {"price", "cost", "hourly", "ondemand", "payasyougo"}) &&
               !hasOneOf(name, {"description", "center", "centre"})) {
      ++all_prices;
      if (const int likelihood = likelihoodOfPrice(name); likelihood > 0)
        (hasOneOf(name, {"spot", "preemptible"}) ? spot_prices : prices)[likelihood].push_back(i);
    }
  }
  if (!prices.empty()) columns.prices = prices.rbegin()->second;
  // Of several, such as the least and the average spot price, none is read.
  if (!spot_prices.empty() && (prices.empty() || spot_prices.rbegin()->second.size() == 1))
    columns.spot_prices = spot_prices.rbegin()->second;
  columns.has_other_prices = all_prices > columns.prices.size() + columns.spot_prices.size();
  return columns;
}

}  // namespace stowage::input
