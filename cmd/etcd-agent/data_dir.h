// DataDir: etcd's data directory, with the state that it gives the member. The agent's own files
// are in DATA/member, beside etcd's, so both are lost or copied together.
// Thread safety: const methods from any thread and process; the others from one at a time.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/mutex.h"
#include "base/status.h"
#include "cmd/etcd-agent/files.h"
#include "cmd/etcd-agent/storage/new_cluster.h"
#include "etcdagent/data_dir_state.h"
#include "etcdagent/seeding.h"

namespace stowage::etcd_agent {

// A file of this name in the data directory, or beside it, is restored.
inline constexpr const char* kSnapshotFile = "snapshot.db";
inline constexpr const char* kPartialSnapshotFile = "snapshot.db.partial";

// Restored data always reports its position. A member does so on request, as it must read its log.
enum class Detail : std::uint8_t { kState, kPosition };

class DataDir {
 public:
  using MeasureSpace = std::uint64_t (*)(const Path&);
  explicit DataDir(const Path& path, Owner owner = {}, MeasureSpace measure = freeBytes);

  [[nodiscard]] std::uint64_t freeSpace() const { return measure_(path_); }
  [[nodiscard]] base::Result<DataDirStatus> read(Detail detail = Detail::kState) const;
  // 0 if it is unknown.
  [[nodiscard]] std::uint64_t clusterId() const;
  // The folders with data that was set aside.
  [[nodiscard]] std::vector<Path> oldData() const;

  // All changes survive a crash of the machine once these methods have returned.
  base::Status markReady();
  base::Status markJoining(std::uint64_t id);
  base::Status markEmpty();
  base::Status recordOwner();
  // Records an administrator's consent to start a new cluster from this data. It is valid for this
  // pod's name and namespace, for a quarter of an hour.
  base::Status giveConsent();
  base::Status withdrawConsent();
  // Renames DATA/member to DATA/member.removed, and deletes an older one of that name.
  base::Status setAside();
  // Moves all data to a new folder DATA/member.before-restore.N.
  base::Status archive();
  // Replaces the data's cluster by a new one, of which this pod is the only member.
  base::Status seed(const std::string& peer_url);
  // Completes a seed() that was interrupted after it had written the new cluster.
  base::Status finishSeeding();

 private:
  [[nodiscard]] base::Result<DataDirStatus> readState() const;
  [[nodiscard]] base::Result<DataDirStatus> readNote() const;
  [[nodiscard]] std::string ownerRecord() const;
  [[nodiscard]] bool isOwn() const;
  [[nodiscard]] bool hasConsent() const;
  // Empty if there is none.
  [[nodiscard]] Path snapshotFile() const;
  [[nodiscard]] base::Result<StoredData> load(DataDirState state) const;
  [[nodiscard]] base::Result<Position> position(DataDirState state) const;
  base::Status write(const char* name, const std::string& content);
  base::Status stageDatabase(const Path& source);

  const Path path_;
  const Path member_;
  const Path staged_;  // becomes member_ when seed() has filled it
  const Owner owner_;
  const MeasureSpace measure_;
  // The last position, and the names and times of the files that it was read from.
  mutable base::Mutex mutex_;
  mutable std::string cached_files_ GUARDED_BY(mutex_);
  mutable base::Result<Position> cached_position_ GUARDED_BY(mutex_);
};

}  // namespace stowage::etcd_agent
