#include "config/time_window.h"

#include <cctz/civil_time.h>
#include <cctz/time_zone.h>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <vector>

#include "base/parse_number.h"
#include "base/text.h"
#include "config/object_reader.h"

namespace stowage::config {
namespace {

constexpr std::array<std::string_view, 7> kDays = {"Monday", "Tuesday",  "Wednesday", "Thursday",
                                                   "Friday", "Saturday", "Sunday"};

void readDays(ObjectReader& reader, std::bitset<7>& days) {
  reader.describePattern("days",
                         "mo(n(d(ay?)?)?)?|tu(e(s(d(ay?)?)?)?)?|we(d(n(e(s(d(ay?)?)?)?)?)?)?|"
                         "th(u(r(s(d(ay?)?)?)?)?)?|fr(i(d(ay?)?)?)?|sa(t(u(r(d(ay?)?)?)?)?)?|"
                         "su(n(d(ay?)?)?)?",
                         ObjectReader::LetterCase::kAny);
  std::vector<std::string> names;
  if (!reader.texts("days", names) || names.empty()) return;
  days.reset();
  for (const std::string& name : names) {
    const auto* day = std::ranges::find_if(kDays, [&](std::string_view each) {
      return name.size() >= 2 && base::lowerCase(each).starts_with(base::lowerCase(name));
    });
    if (day != kDays.end()) {
      days.set(static_cast<std::size_t>(day - kDays.begin()));
    } else {
      reader.problem("days", "has " + config::quoted(name), "list single days, as in [Sat, Sun]");
    }
  }
}

void readTimeOfDay(ObjectReader& reader, std::string_view field, std::chrono::minutes& time) {
  reader.describePattern(field, "0*(1?[0-9]|2[0-3]):0*[1-5]?[0-9]|0*24:0+");
  std::string text;
  if (!reader.text(field, text)) return;
  const std::size_t colon = text.find(':');
  const auto hour = base::parseNumber<std::uint8_t>(text.substr(0, colon));
  const auto minute = base::parseNumber<std::uint8_t>(text.substr(colon + 1));
  if (colon == std::string::npos || !hour || !minute || *minute > 59 ||
      *hour * 60 + *minute > 24 * 60) {
    reader.problem(field, "is " + config::quoted(text), R"(give a time from "00:00" to "24:00")");
    return;
  }
  time = std::chrono::minutes(*hour * 60 + *minute);
}

// cctz also opens paths, and a snapshot's configuration may come from anybody.
bool isKnownZone(const std::string& name) {
  cctz::time_zone zone;
  return !name.starts_with('/') && name.find_first_of(".:") == std::string::npos &&
         cctz::load_time_zone(name, &zone);
}

}  // namespace

void TimeWindow::read(ObjectReader& reader) {
  readDays(reader, days);
  readTimeOfDay(reader, "start", start);
  readTimeOfDay(reader, "end", end);
  if (reader.text("timeZone", time_zone) && !isKnownZone(time_zone)) {
    reader.problem("timeZone", config::quoted(time_zone) + " is not in /usr/share/zoneinfo",
                   "give a name such as Europe/Berlin, in that letter case; or install tzdata, and "
                   "for old names such as US/Eastern tzdata-legacy");
  }
}

std::string TimeWindow::yaml() const {
  std::vector<std::string_view> names;
  for (std::size_t day = 0; day < kDays.size(); ++day) {
    if (days[day]) names.push_back(kDays[day].substr(0, 3));
  }
  return fmt::format(R"({{days: [{}], start: "{:02}:{:02}", end: "{:02}:{:02}", timeZone: {}}})",
                     fmt::join(names, ", "), start.count() / 60, start.count() % 60,
                     end.count() / 60, end.count() % 60, base::jsonString(time_zone));
}

bool TimeWindow::contains(base::WallTime time) const {
  cctz::time_zone zone;
  cctz::load_time_zone(time_zone, &zone);
  const cctz::civil_second local = cctz::convert(time, zone);
  const auto today = static_cast<std::size_t>(cctz::get_weekday(cctz::civil_day(local)));
  const std::chrono::minutes now(local.hour() * 60 + local.minute());
  if (start < end) return days[today] && now >= start && now < end;
  return (days[today] && now >= start) || (days[(today + 6) % 7] && now < end);
}

}  // namespace stowage::config
