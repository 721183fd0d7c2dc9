// BoltFile: reads and replaces small buckets of a bbolt database, in which etcd stores its data.
// The format is version 2 of go.etcd.io/bbolt (internal/common), on a little-endian machine.
// A damaged file gives an error. Thread safety: one thread.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "base/status.h"
#include "cmd/etcd-agent/files.h"

namespace stowage::etcd_agent {

class BoltFile {
 public:
  using Bucket = std::map<std::string, std::string>;

  static base::Result<BoltFile> open(const Path& path, int flags);

  // A missing bucket is empty.
  [[nodiscard]] base::Result<Bucket> bucket(const std::string& name) const;
  // These two also work for large buckets. A missing key has an empty value.
  [[nodiscard]] base::Result<std::string> get(const std::string& name,
                                              const std::string& key) const;
  [[nodiscard]] base::Result<std::string> lastKey(const std::string& name) const;
  // Commits one transaction. No page in use is overwritten, so a crash leaves the previous state.
  base::Status replace(const std::map<std::string, Bucket>& buckets) &&;

 private:
  enum class Leaves : std::uint8_t { kAll, kLast, kOfKey };
  [[nodiscard]] base::Result<std::string> page(std::uint64_t id) const;
  // `header` is a bucket's value in its parent.
  [[nodiscard]] base::Result<Bucket> walk(const std::string& header, Leaves leaves,
                                          std::string_view wanted_key = {}) const;

  File file_;
  std::string meta_;
  std::uint64_t page_size_ = 0;
  std::uint64_t pages_ = 0;
  Bucket root_;
};

}  // namespace stowage::etcd_agent
