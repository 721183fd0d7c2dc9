#include "input/aws_price_list.h"

#include <algorithm>
#include <array>

#include "input/price_columns.h"

namespace stowage::input {
namespace {

// Returns true if the line prices a reservation, dedicated hardware or a licence. It searches the
// line without splitting it into fields, which would take many times as long.
bool isSpecialAwsOffer(std::string_view line) {
  static constexpr auto kValues = std::to_array<std::string_view>(
      {"Reserved", "Dedicated", "Host", "UnusedCapacityReservation", "AllocatedCapacityReservation",
       "SQL Std", "SQL Web", "SQL Ent", "RHEL", "SUSE", "Red Hat Enterprise Linux with HA",
       "Ubuntu Pro"});
  const auto is_boundary = [&](std::size_t at) {
    return at >= line.size() ||
           std::string_view(",\"\r\n").find(line[at]) != std::string_view::npos;
  };
  return std::ranges::any_of(kValues, [&](std::string_view value) {
    for (auto at = line.find(value); at != std::string_view::npos; at = line.find(value, at + 1)) {
      if ((at == 0 || is_boundary(at - 1)) && is_boundary(at + value.size())) return true;
    }
    return false;
  });
}

}  // namespace

bool isAwsPriceList(std::string_view text) {
  constexpr std::size_t kTitleAndHeaderBytes = 8192;
  const std::string_view head = text.substr(0, kTitleAndHeaderBytes);
  return hasWord(head, "TermType") && hasWord(head, "PricePerUnit");
}

ShortenedPriceList shortenAwsPriceList(TextWindow& file, std::size_t max_bytes) {
  ShortenedPriceList list;
  while (list.text.size() <= max_bytes) {
    const std::size_t end = file.text().find('\n');
    if (end == std::string_view::npos) {
      if (file.text().size() <= max_bytes && file.more()) continue;
      list.text += file.text();
      break;
    }
    const std::string_view line = file.text().substr(0, end + 1);
    const bool is_skipped = isSpecialAwsOffer(line);
    list.text += is_skipped ? "\n" : line;
    list.skipped_lines += is_skipped ? 1 : 0;
    file.skip(line.size());
  }
  return list;
}

}  // namespace stowage::input
