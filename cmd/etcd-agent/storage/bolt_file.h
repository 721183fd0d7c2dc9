// BoltFile reads and replaces small buckets in a bbolt database, which is etcd's storage format. It
// supports format version 2 of go.etcd.io/bbolt (internal/common) on little-endian machines. Its
// methods return an error if the file is damaged. It is not thread safe.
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

  // Returns an empty map if the bucket does not exist.
  [[nodiscard]] base::Result<Bucket> bucket(const std::string& name) const;
  // Unlike bucket(), get() and lastKey() also work for large buckets. get() returns "" for a
  // missing key.
  [[nodiscard]] base::Result<std::string> get(const std::string& name,
                                              const std::string& key) const;
  [[nodiscard]] base::Result<std::string> lastKey(const std::string& name) const;
  // Replaces the given buckets in one transaction. It overwrites no page that is in use, so a crash
  // leaves the previous state intact.
  base::Status replace(const std::map<std::string, Bucket>& buckets) &&;

 private:
  enum class Leaves : std::uint8_t { kAll, kLast, kOfKey };
  [[nodiscard]] base::Result<std::string> page(std::uint64_t id) const;
  // Reads the selected leaf pages of a bucket. `header` is the value that the parent bucket stores
  // under this bucket's name.
  [[nodiscard]] base::Result<Bucket> walk(const std::string& header, Leaves leaves,
                                          std::string_view wanted_key = {}) const;

  File file_;
  std::string meta_;
  std::uint64_t page_size_ = 0;
  std::uint64_t pages_ = 0;
  Bucket root_;
};

}  // namespace stowage::etcd_agent
