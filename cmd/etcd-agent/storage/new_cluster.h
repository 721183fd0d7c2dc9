// These functions convert etcd's data into a new single-member cluster, without starting etcd.
// docs/decisions/0015-etcd-agent.md explains why neither etcdutl nor --force-new-cluster is used.
// They may be called from any thread.
#pragma once

#include <cstdint>
#include <string_view>

#include "base/status.h"
#include "cmd/etcd-agent/files.h"
#include "cmd/etcd-agent/storage/database.h"
#include "cmd/etcd-agent/storage/wal.h"

namespace stowage::etcd_agent {

// etcd's guide "Disaster recovery" suggests raising the revision by this amount.
inline constexpr std::uint64_t kRevisionBump = 1'000'000'000;

struct StoredData {
  Path file;
  Database database;
  WalTail tail;  // The log entries not yet applied to the database.
};

// Fails for storage versions that this code was not written for.
base::Status checkStorageVersion(const Database& database);

// Returns whether replaying the raft request could have a different effect if the revisions after
// `revision` were renumbered.
bool dependsOnRevisions(std::string_view request, std::uint64_t revision);

// Writes the new cluster to `folder`, which later becomes etcd's "member" directory. The file
// snap/db in it must already be a copy of `data.file`.
base::Status writeNewCluster(const Path& folder, const StoredData& data, const Member& member,
                             std::uint64_t cluster);

}  // namespace stowage::etcd_agent
