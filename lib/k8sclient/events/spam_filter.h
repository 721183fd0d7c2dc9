// SpamFilter limits event writes with a token bucket for each recently seen object. It does no I/O
// and is not thread safe.
// Source: client-go tools/record/events_cache.go EventSourceObjectSpamFilter.
#pragma once

#include <chrono>
#include <cstddef>
#include <list>
#include <string>
#include <string_view>
#include <unordered_map>

#include "base/clock.h"

namespace stowage::k8sclient {

struct SpamFilterOptions {
  int burst = 25;
  base::Duration refill = std::chrono::minutes(5);  // the time in which an object earns one token
  std::size_t objects = 4096;
};

class SpamFilter {
 public:
  explicit SpamFilter(SpamFilterOptions options) : options_(options) {}
  SpamFilter(const SpamFilter&) = delete;
  SpamFilter& operator=(const SpamFilter&) = delete;

  // Takes one token of `object`; false when there is none.
  bool allow(const std::string& object, base::SteadyTime now);

 private:
  struct Bucket {
    double tokens;
    base::SteadyTime filled;
    std::list<std::string>::iterator age;
  };
  const SpamFilterOptions options_;
  std::unordered_map<std::string_view, Bucket> buckets_;  // views of the strings in ages_
  std::list<std::string> ages_;                           // object keys, least recently used first
};

}  // namespace stowage::k8sclient
