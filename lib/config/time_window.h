// TimeWindow: hours on some days of the week, in a time zone. Value type. The zone's rules come
// from the system's tzdata, once.
#pragma once

#include <bitset>
#include <chrono>
#include <string>

#include "base/clock.h"

namespace stowage::config {

class ObjectReader;

struct TimeWindow {
  std::bitset<7> days = 0x7f;  // on which it starts; bit 0 is Monday
  std::chrono::minutes start{0};
  std::chrono::minutes end = std::chrono::hours(24);  // if not after `start`: on the next day
  std::string time_zone = "UTC";

  void read(ObjectReader& reader);
  [[nodiscard]] std::string yaml() const;  // on one line
  [[nodiscard]] bool contains(base::WallTime time) const;
  friend bool operator==(const TimeWindow&, const TimeWindow&) = default;
};

}  // namespace stowage::config
