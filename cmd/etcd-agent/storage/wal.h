// These functions read and write etcd's write-ahead log (server/storage/wal of etcd v3.6.8). They
// may be called from any thread.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "base/status.h"
#include "cmd/etcd-agent/files.h"

namespace stowage::etcd_agent {

struct WalIdentity {
  std::uint64_t member = 0;
  std::uint64_t cluster = 0;
};
base::Result<WalIdentity> readWalIdentity(const Path& folder);

// The location of an entry's request in the log. Requests are read one at a time, because they can
// be large.
struct WalEntry {
  std::string file;
  std::uint64_t offset = 0;
  std::uint64_t size = 0;  // This is 0 for an entry without a request, such as a membership change.
};
base::Result<std::string> readRequest(const WalEntry& entry);

struct WalTail {
  std::vector<WalEntry> entries;  // This includes uncommitted entries.
  std::uint64_t last_entry_term = 0;
  std::uint64_t current_term = 0;
};
// Returns the entries after the index `applied`. If a crash has left the last record partly
// written, that record is ignored.
base::Result<WalTail> readWalTail(const Path& folder, std::uint64_t applied);

// Describes the log of a new single-member cluster: a snapshot at `index`, followed by committed
// entries.
struct NewWal {
  WalIdentity identity;
  std::uint64_t term = 0;
  std::uint64_t index = 0;
  std::vector<WalEntry> entries;
};
base::Status writeWal(const Path& folder, const NewWal& wal);

}  // namespace stowage::etcd_agent
