// FinishedOperations records the most recent operations that have succeeded, so that their hooks do
// not run twice. It stores them in a file that survives a restart of the agent's container. It is
// not thread safe.
#pragma once

#include <deque>
#include <string>

#include "base/status.h"

namespace stowage::agent {

class FinishedOperations {
 public:
  // Loads the file in `folder`, or creates it. If this fails, the agent cannot guarantee that an
  // operation runs only once.
  static base::Result<FinishedOperations> open(const std::string& folder);

  // Keys must not contain line breaks.
  [[nodiscard]] bool contains(const std::string& key) const;
  // Adds the key and saves the file. If saving fails, the key is still kept in memory.
  base::Status add(const std::string& key);

 private:
  explicit FinishedOperations(std::string path) : path_(std::move(path)) {}
  [[nodiscard]] base::Status save() const;

  std::string path_;
  std::deque<std::string> keys_;  // oldest first
};

}  // namespace stowage::agent
