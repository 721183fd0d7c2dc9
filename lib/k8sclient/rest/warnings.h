// WarningLog: what the API server reports to clients in `Warning: 299` headers, logged once per
// text. Thread safe.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <unordered_set>
#include <vector>

#include "base/mutex.h"

namespace stowage::k8sclient {

// The texts of code 299 in the value of a Warning header (RFC 7234 5.5), which may hold several.
// Parsing stops at a malformed part, and the texts found before it are returned.
std::vector<std::string> parseWarnings(std::string_view header);

class WarningLog {
 public:
  explicit WarningLog(std::size_t max_texts = 1000) : max_texts_(max_texts) {}
  // Logs the new texts among those of `header`. After `max_texts` different ones nothing more is
  // logged, so that a server cannot fill memory or logs.
  void record(std::string_view header);
  [[nodiscard]] std::size_t seen() const;

 private:
  const std::size_t max_texts_;
  mutable base::Mutex mutex_;
  std::unordered_set<std::string> seen_ GUARDED_BY(mutex_);
};

}  // namespace stowage::k8sclient
