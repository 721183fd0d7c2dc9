#include "cmd/etcd-agent/dumps.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <fnmatch.h>

#include <algorithm>

#include "base/log.h"
#include "base/text.h"
#include "cmd/etcd-agent/data_dir.h"
#include "cmd/etcd-agent/storage/database.h"

namespace stowage::etcd_agent {

namespace {

constexpr std::size_t kTimeLength = 16;
constexpr const char* kGroupFile = ".group";
// A TIME.keep file protects a backup from pruning. Without this limit, protected backups would fill
// the backup volume if a group is recreated every day.
constexpr std::size_t kMaxProtectedBackups = 3;

bool isDumpTime(const std::string& text) {
  return ::fnmatch("[0-9][0-9][0-9][0-9][0-9][0-9][0-9][0-9]T[0-9][0-9][0-9][0-9][0-9][0-9]Z",
                   text.c_str(), 0) == 0;
}

Path dumpPath(const Path& folder, const std::string& time, int shard) {
  return folder / fmt::format("{}.shard-{}.db", time, shard);
}

// Returns the times of the shard's dumps, newest first.
std::vector<std::string> dumpTimes(const Path& folder, int shard) {
  std::vector<std::string> times;
  for (const Path& file : listFolder(folder).value_or(std::vector<Path>())) {
    const std::string time = file.filename().string().substr(0, kTimeLength);
    if (isDumpTime(time) && file == dumpPath(folder, time, shard)) times.push_back(time);
  }
  std::reverse(times.begin(), times.end());
  return times;
}

bool hasAllShards(const Path& folder, const std::string& time, int shards) {
  for (int shard = 0; shard < shards; ++shard) {
    if (!isPresent(dumpPath(folder, time, shard))) return false;
  }
  return true;
}

base::Status requireDumpsOf(const std::string& group, const Path& folder, std::string_view advice) {
  if (group.empty() || !isPresent(folder / kGroupFile)) return {};
  std::string owner;
  if (base::Status read = readInto(folder / kGroupFile, owner); !read.ok()) return read;
  std::erase(owner, '\n');
  if (owner == group) return {};
  return {
      base::Code::kConflict,
      fmt::format("the claim has the dumps of the group {}, not of {}. {}", owner, group, advice)};
}

Path protectionPath(const Path& folder, const std::string& time) {
  return folder / (time + ".keep");
}

// Returns the times of the shard's dumps that are not protected from pruning, newest first.
std::vector<std::string> unprotectedTimes(const Path& folder, int shard) {
  std::vector<std::string> times;
  std::size_t protected_backups = 0;
  for (const std::string& time : dumpTimes(folder, shard)) {
    if (protected_backups < kMaxProtectedBackups && isPresent(protectionPath(folder, time))) {
      ++protected_backups;
    } else {
      times.push_back(time);
    }
  }
  return times;
}

base::Status protectFormerDatabase(const Path& new_dump, int shard, int shards) {
  const Path folder = new_dump.parent_path();
  const std::vector<std::string> times = dumpTimes(folder, shard);
  // If the previous dump is unreadable, there is no point in protecting it.
  if (times.empty() ||
      continuesHistory(dumpPath(folder, times.front(), shard), new_dump).value_or(true))
    return {};
  base::log().warn("the database has been recreated, so its last backup is kept",
                   {{"shard", shard}, {"time", times.front()}});
  base::Status status = writeDurably(protectionPath(folder, times.front()), "");
  // Also protect the newest complete backup, because restoring the whole group needs all shards.
  const auto complete = std::ranges::find_if(
      times, [&](const std::string& time) { return hasAllShards(folder, time, shards); });
  if (status.ok() && complete != times.end())
    status = writeDurably(protectionPath(folder, *complete), "");
  return status;
}

base::Status deleteDump(const Path& file) {
  base::Status status = removeDurably(file);
  if (status.ok()) base::log().info("deleted an old dump", {{"file", file.string()}});
  return status;
}

// Deletes old dumps that belong to incomplete backups. While one shard keeps failing, prune() never
// runs, so the dumps of the other shards would fill the backup volume. The newest dump of each
// shard is never deleted.
base::Status limitIncompleteBackups(const Path& folder, int shards, int keep,
                                    const std::string& new_time) {
  for (int shard = 0; shard < shards; ++shard) {
    std::vector<std::string> times = unprotectedTimes(folder, shard);
    for (auto excess = std::ssize(times) - keep - 1; excess > 0 && times.size() > 1;
         times.pop_back()) {
      if (times.back() == new_time || hasAllShards(folder, times.back(), shards)) continue;
      if (base::Status deleted = deleteDump(dumpPath(folder, times.back(), shard)); !deleted.ok())
        return deleted;
      --excess;
    }
  }
  return {};
}

std::string unusedTime(const Path& folder, base::Clock& clock) {
  for (;; clock.sleepFor(std::chrono::milliseconds(100), {})) {
    std::string time = base::formatTime(clock.wallNow());
    std::erase_if(time, [](char letter) { return letter == '-' || letter == ':'; });
    if (!isPresent(dumpPath(folder, time, 0))) return time;
  }
}

base::Status downloadAndVerify(const Path& partial, int shard, const Download& download) {
  auto file = File::open(partial, O_WRONLY | O_CREAT | O_TRUNC);
  if (!file) return file.error();
  if (base::Status downloaded = download(shard, *file); !downloaded.ok()) return downloaded;
  const auto database = readSnapshot(partial, Checksum::kRequired);
  if (!database) return database.error();
  // Refuse the dump of an empty database. Otherwise a group that was recreated without its data
  // would eventually replace all good dumps.
  const Path folder = partial.parent_path();
  if (const auto times = dumpTimes(folder, shard); database->revision == 1 && !times.empty()) {
    if (const auto last = readDatabase(dumpPath(folder, times.front(), shard));
        last && last->revision > 1)
      return {base::Code::kConflict,
              "etcd is empty, but its last dump is not. Restore that dump, or write a key to start "
              "over"};
  }
  return file->sync();
}

// Deletes the backups beyond the last `keep`. The new backup is always kept, even if older dumps
// have later timestamps because of a wrong clock.
base::Status prune(const Path& folder, int shards, int keep, const std::string& new_time) {
  std::vector<Path> expired;
  for (int shard = 0; shard < shards; ++shard) {
    int kept = 1;
    for (const std::string& time : unprotectedTimes(folder, shard)) {
      if (time == new_time) continue;
      if (kept >= keep) expired.push_back(dumpPath(folder, time, shard));
      if (hasAllShards(folder, time, shards)) ++kept;
    }
  }
  for (const Path& file : expired) {
    if (base::Status deleted = deleteDump(file); !deleted.ok()) return deleted;
  }
  return {};
}

base::Result<std::vector<Path>> chooseDumps(const Path& folder, const std::string& wanted,
                                            int shards) {
  if (!wanted.empty() && !isDumpTime(wanted) && shards == 1) return std::vector{folder / wanted};
  const std::string wanted_time = Path(wanted).filename().string().substr(0, kTimeLength);
  for (const std::string& time : dumpTimes(folder, 0)) {
    if (!wanted.empty() && time != wanted_time) continue;
    if (!hasAllShards(folder, time, shards)) {
      base::log().warn("skipping a backup that lacks a shard", {{"time", time}});
      continue;
    }
    if (isPresent(dumpPath(folder, time, shards)))
      return base::fail(
          base::invalid(fmt::format("the backup {} has more shards than SHARDS={}. To restore a "
                                    "single shard, set DUMP to its file",
                                    time, shards)));
    std::vector<Path> files;
    for (int shard = 0; shard < shards; ++shard) files.push_back(dumpPath(folder, time, shard));
    return files;
  }
  return base::fail(base::Code::kNotFound,
                    fmt::format("{} has no backup {}.shard-N.db for SHARDS={}. To restore a file "
                                "with another name, set DUMP and SHARDS=1",
                                folder.string(), wanted.empty() ? "TIME" : wanted_time, shards));
}

base::Status requireUnused(const Path& data_dir) {
  if (!isPresent(data_dir.parent_path()))
    return base::invalid("no volume is mounted at " + data_dir.parent_path().string());
  for (const Path& folder : {data_dir.parent_path(), data_dir}) {
    const auto entries = listFolder(folder);
    if (!entries) return entries.error();
    for (const Path& entry : *entries) {
      const std::string name = entry.filename();
      if (entry != data_dir && name != "lost+found" && !name.starts_with('.') &&
          !name.starts_with(kPartialSnapshotFile))
        return {base::Code::kAlreadyExists,
                fmt::format("the volume already has data ({}). Restore into a new claim, before "
                            "you create the group",
                            entry.string())};
    }
  }
  return {};
}

// Creates an empty partial snapshot file. As long as that file exists, the shard cannot start with
// an empty database, even if the restore fails.
base::Status reserve(const Path& data_dir) {
  base::Status status = createFolder(data_dir);
  if (status.ok()) status = writeDurably(data_dir / kPartialSnapshotFile, "");
  // Check again, because the member may have started since the first check.
  if (status.ok()) status = requireUnused(data_dir);
  if (!status.ok()) static_cast<void>(removeDurably(data_dir / kPartialSnapshotFile));
  return status;
}

base::Status copyAndVerify(const Path& dump, const Path& target) {
  if (base::Status copied = copyDurably(dump, target); !copied.ok()) return copied;
  const auto database = readSnapshot(target, Checksum::kOptional);
  const base::Status status = database ? checkStorageVersion(*database) : database.error();
  return status.ok() ? status : status.withPrefix("cannot restore " + dump.string());
}

}  // namespace

base::Status takeDumps(const Path& folder, int shards, int keep, const Download& download,
                       base::Clock& clock, const std::string& group) {
  // Lock the folder, because the CronJob's concurrencyPolicy does not apply to Jobs that are
  // created by hand.
  auto lock = File::open(folder / ".lock", O_WRONLY | O_CREAT);
  if (!lock) return lock.error();
  if (base::Status locked = lock->lock(); !locked.ok()) return locked;
  if (base::Status own = requireDumpsOf(group, folder, "Give each group its own claim"); !own.ok())
    return own;
  const Path partial = folder / ".partial";
  const std::string time = unusedTime(folder, clock);
  std::string errors;
  for (int shard = 0; shard < shards; ++shard) {
    const Path file = dumpPath(folder, time, shard);
    base::Status status = limitIncompleteBackups(folder, shards, keep, time);
    if (status.ok()) status = downloadAndVerify(partial, shard, download);
    if (status.ok() && !group.empty()) status = writeDurably(folder / kGroupFile, group + "\n");
    if (status.ok()) status = protectFormerDatabase(partial, shard, shards);
    if (status.ok()) status = renameDurably(partial, file);
    if (status.ok()) {
      base::log().info("wrote a dump", {{"file", file.string()}});
    } else {
      static_cast<void>(removeDurably(partial));
      errors += fmt::format("{}shard {}: {}", errors.empty() ? "" : "; ", shard, status.message());
    }
  }
  if (!errors.empty()) return {base::Code::kUnavailable, errors};
  return prune(folder, shards, keep, time);
}

base::Status restoreDumps(const Path& folder, const std::string& wanted,
                          const std::vector<Path>& data_dirs, const std::string& group) {
  for (const auto phase : {requireUnused, reserve}) {
    for (const Path& data_dir : data_dirs) {
      if (base::Status status = phase(data_dir); !status.ok()) return status;
    }
  }
  if (base::Status own = requireDumpsOf(
          group, folder, "If you want that group's data, set SOURCE_GROUP to its name");
      !own.ok())
    return own;
  if (!group.empty() && !isPresent(folder / kGroupFile))
    base::log().warn("the claim does not name its group, so check the restored data");
  const auto dumps = chooseDumps(folder, wanted, static_cast<int>(data_dirs.size()));
  if (!dumps) return dumps.error();
  for (std::size_t shard = 0; shard < data_dirs.size(); ++shard) {
    const Path& dump = (*dumps)[shard];
    base::log().info("restoring a dump", {{"file", dump.string()}});
    if (base::Status copied = copyAndVerify(dump, data_dirs[shard] / kPartialSnapshotFile);
        !copied.ok())
      return copied;
  }
  for (const Path& data_dir : data_dirs) {
    if (base::Status renamed =
            renameDurably(data_dir / kPartialSnapshotFile, data_dir / kSnapshotFile);
        !renamed.ok())
      return renamed;
  }
  base::log().info("the dumps are restored, and the group can start");
  return {};
}

}  // namespace stowage::etcd_agent
