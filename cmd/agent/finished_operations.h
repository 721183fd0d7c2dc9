// FinishedOperations: the last operations that have succeeded, in a file that outlives the agent's
// container. Not thread safe.
#pragma once

#include <deque>
#include <string>

#include "base/status.h"

namespace stowage::agent {

class FinishedOperations {
 public:
  // Reads the file in `folder`. After an error, the agent cannot guarantee that an operation runs
  // only once.
  static base::Result<FinishedOperations> open(const std::string& folder);

  // A key has no line break.
  [[nodiscard]] bool contains(const std::string& key) const;
  // After an error this process still remembers the key.
  base::Status add(const std::string& key);

 private:
  explicit FinishedOperations(std::string path) : path_(std::move(path)) {}
  [[nodiscard]] base::Status save() const;

  std::string path_;
  std::deque<std::string> keys_;  // oldest first
};

}  // namespace stowage::agent
