// These functions write and restore the backups in a folder. A dump is the snapshot file of one
// shard, and a backup consists of the dumps that have the same timestamp. A dump gets its final
// name, such as 20260131T020000Z.shard-0.db, only when it is complete. Files with other names are
// ignored, except for .group, which names the group whose backups these are. Older folders get that
// file with their next dump. If `group` is not empty, the functions refuse another group's folder.
//
// The functions are not thread safe. A file lock prevents concurrent backups by several processes.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "base/clock.h"
#include "base/status.h"
#include "cmd/etcd-agent/files.h"

namespace stowage::etcd_agent {

using Download = std::function<base::Status(int shard, File& file)>;

// Dumps every shard, and continues if one fails. If all shards succeed, it deletes all but the last
// `keep` complete backups. If the database has been recreated, the last backup of the old database
// is marked with a file TIME.keep. Marked backups are kept in addition to the last `keep` backups.
base::Status takeDumps(const Path& folder, int shards, int keep, const Download& download,
                       base::Clock& clock, const std::string& group = {});

// Copies a dump into the empty data directory of each shard. `wanted` is the timestamp or the file
// name of a dump. If `wanted` is empty, the newest backup that has all shards is restored.
base::Status restoreDumps(const Path& folder, const std::string& wanted,
                          const std::vector<Path>& data_dirs, const std::string& group = {});

}  // namespace stowage::etcd_agent
