#include "input/price_columns.h"

#include <algorithm>
#include <map>

#include "base/text.h"

namespace stowage::input {
namespace {

// Exports have a price column for each payment model and operating system. Ranks how likely this
// column is to hold the ordinary hourly price. A column with rank 0 is never read.
int likelihoodOfPrice(const std::string& name) {
  if (hasOneOf(name, {"reserved", "savings", "commit", "windows", "rhel", "sles", "suse", "sql",
                      "redhat", "ubuntu", "mswin", "dedicate", "emr", "eksauto"}))
    return 0;
  if (isNoHourlyNodePrice(name)) return 1;
  if (isOneOf(name, {"price", "spotprice", "retailprice"})) return 5;
  if (isOneOf(name, {"ondemand", "linuxondemandcost"})) return 4;
  // Among several spot price columns, prefer the average, and then the maximum.
  if (hasOneOf(name, {"spot"}) && hasOneOf(name, {"average", "avg", "max"}))
    return hasOneOf(name, {"max"}) ? 3 : 4;
  return hasOneOf(name, {"ondemand", "payasyougo"}) ? 3 : 2;
}

// Exports have several columns that could name the instance type. 0 means that this one does not.
int likelihoodOfType(const std::string& name) {
  if (isOneOf(name, {"apiname", "armskuname"})) return 5;
  if (isOneOf(name, {"instancetype", "instancetypes", "machinetype", "vmsize"})) return 4;
  if (isOneOf(name, {"instance", "nodetype", "servertype", "vmname"})) return 3;
  if (isOneOf(name, {"type", "sku"})) return 2;
  return name == "name" ? 1 : 0;
}

// Returns false if the column is not about the size of the machine.
bool takeSizeColumn(const std::string& name, std::size_t position, PriceColumns& columns) {
  if (isOneOf(name, {"vcpu", "vcpus", "vcpucount", "guestcpus"}) ||
      (columns.cpu == kNoColumn &&
       isOneOf(name, {"cpu", "cpus", "cores", "cpucores", "vcores", "numberofcores"}))) {
    columns.cpu = position;
  } else if (isOneOf(name,
                     {"memory", "memorygib", "memorygb", "memorygi", "memoryingb", "memoryingib",
                      "memorymib", "memorymb", "memoryinmb", "instancememory", "mem", "memgib",
                      "memgb", "ram", "ramgib", "ramgb", "rammib", "rammb"})) {
    columns.memory = position;
  } else if (isOneOf(name, {"gpu", "gpus", "gpucount", "acceleratorcount"})) {
    columns.gpus = position;
  } else if (isOneOf(name, {"maxpods", "maximumpods", "podlimit"})) {
    columns.max_pods = position;
  } else if (name == "maxips") {
    columns.max_ips = position;
  } else if (name == "maxenis") {
    columns.max_interfaces = position;
  } else {
    return false;
  }
  return true;
}

}  // namespace

bool hasWord(std::string_view text, std::string_view word) {
  const auto is_letter = [&](std::size_t at) {
    return at < text.size() && !lettersOf(text.substr(at, 1)).empty();
  };
  for (std::size_t at = text.find(word); at != std::string_view::npos;
       at = text.find(word, at + 1)) {
    if ((at == 0 || !is_letter(at - 1)) && !is_letter(at + word.size())) return true;
  }
  return false;
}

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
  int type_likelihood = 0;
  for (std::size_t i = 0; i < header.size(); ++i) {
    const std::string name = lettersOf(header[i]);
    if (likelihoodOfType(name) > type_likelihood) {
      if (columns.type != kNoColumn)
        columns.descriptions.emplace_back(columns.type, lettersOf(header[columns.type]));
      type_likelihood = likelihoodOfType(name);
      columns.type = i;
    } else if (isOneOf(name, {"capacitytype", "lifecycle", "termtype", "pricingmodel"}) ||
               (columns.capacity_type == kNoColumn && name == "purchaseoption")) {
      columns.capacity_type = i;
    } else if (isOneOf(name, {"spot", "isspot", "preemptible"})) {
      columns.is_spot = i;
    } else if (isOneOf(name, {"region", "regioncode", "armregionname"})) {
      columns.region = i;
    } else if (base::lowerCase(header[i]) == "month") {
      columns.month = i;
    } else if (name == "location") {
      columns.location = i;
    } else if (isOneOf(name, {"currency", "currencycode"})) {
      columns.currency = i;
    } else if (isOneOf(name, {"unit", "unitofmeasure", "period", "per"})) {
      columns.unit = i;
    } else if ((hasOneOf(name, {"price", "cost", "hourly", "ondemand", "payasyougo"}) ||
                isOneOf(name, {"hour", "hourspot"})) &&
               !hasOneOf(name, {"description", "center", "centre", "pricetype", "priceid"})) {
      ++all_prices;
      if (const int likelihood = likelihoodOfPrice(name); likelihood > 0)
        (hasOneOf(name, {"spot", "preemptible"}) ? spot_prices : prices)[likelihood].push_back(i);
    } else if (!takeSizeColumn(name, i, columns)) {
      columns.descriptions.emplace_back(i, name);
    }
  }
  std::ranges::sort(columns.descriptions);
  if (!prices.empty()) columns.prices = prices.rbegin()->second;
  // If several spot prices are equally likely, none is read.
  if (!spot_prices.empty() && (prices.empty() || spot_prices.rbegin()->second.size() == 1))
    columns.spot_prices = spot_prices.rbegin()->second;
  // If there is a spot price column, a column "spot" only says whether spot is offered.
  if (!columns.spot_prices.empty()) columns.is_spot = kNoColumn;
  columns.has_other_prices = all_prices > columns.prices.size() + columns.spot_prices.size();
  return columns;
}

}  // namespace stowage::input
