// What etcd's database says about its cluster. A snapshot file is such a database, followed by its
// SHA-256. The buckets are those of server/storage/schema in etcd v3.6.8.
// Thread safety: any thread.
#pragma once

#include <cstdint>
#include <string>

#include "base/status.h"
#include "cmd/etcd-agent/files.h"
#include "etcdagent/etcd_types.h"

namespace stowage::etcd_agent {

// The value of NOSPACE in etcd's AlarmType.
inline constexpr std::uint64_t kNoSpaceAlarm = 1;

struct Database {
  MemberList list;
  // The position of the last applied log entry.
  std::uint64_t term = 0;
  std::uint64_t index = 0;
  std::uint64_t revision = 1;   // 1 if no key was ever written
  std::string storage_version;  // empty before etcd 3.6
};

base::Result<Database> readDatabase(const Path& path);

// A copy of member/snap/db has no checksum.
enum class Checksum : std::uint8_t { kRequired, kOptional };
base::Result<Database> readSnapshot(const Path& path, Checksum checksum);

// Whether `later` can be a later state of the database `earlier`. This compares their histories,
// because a recreated group has the same cluster id and member ids as its predecessor.
base::Result<bool> continuesHistory(const Path& earlier, const Path& later);

// Makes `member` the only member, and clears the quota alarm. Unless `revision` is 0, it becomes
// the current revision, and all earlier ones count as compacted.
base::Status resetMembership(const Path& path, const Member& member, std::uint64_t revision);

}  // namespace stowage::etcd_agent
