// Turns etcd's data into a new cluster of one member, without starting etcd. Decision 0015 explains
// why neither etcdutl nor --force-new-cluster is used. Thread safety: any thread.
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

// Whether a request could have another effect if the revisions after `revision` were renumbered.
bool dependsOnRevisions(std::string_view request, std::uint64_t revision);

// `folder` will be etcd's directory "member". Its snap/db must be a copy of `data.file`.
base::Status writeNewCluster(const Path& folder, const StoredData& data, const Member& member,
                             std::uint64_t cluster);

}  // namespace stowage::etcd_agent
