// The folder of backups. A dump is a snapshot file of one shard. It gets its name, such as
// 20260131T020000Z.shard-0.db, only when it is complete. Files with other names are left alone.
// Thread safety: one thread. Processes exclude each other with a file lock.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "base/clock.h"
#include "base/status.h"
#include "cmd/etcd-agent/files.h"

namespace stowage::etcd_agent {

using Download = std::function<base::Status(int shard, File& file)>;

// Dumps every shard, even if one fails. Only if all succeed, it deletes all but the last `keep`
// complete backups. The last backup of a database that has since been recreated gets the file
// TIME.keep, and stays in addition to those.
base::Status takeDumps(const Path& folder, int shards, int keep, const Download& download,
                       base::Clock& clock);

// Copies a dump into the empty data directory of each shard. `wanted` is the time or the file name
// of a dump. If it is empty, the newest backup that has all shards is taken.
base::Status restoreDumps(const Path& folder, const std::string& wanted,
                          const std::vector<Path>& data_dirs);

}  // namespace stowage::etcd_agent
