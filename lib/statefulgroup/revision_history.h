// RevisionHistory: which revision belongs to the spec of a group, and which old ones may be
// deleted. Pure functions of the ControllerRevisions with the group's label.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "statefulgroup/revision.h"

namespace stowage::statefulgroup {

struct RevisionHistory {
  struct Unreadable {
    Symbol name;
    std::int64_t number = 0;
    base::Status problem;
  };
  // Oldest first; of equal numbers by name.
  std::vector<Revision> revisions;
  std::vector<Unreadable> unreadable;  // ours, too
  // Without an owner: a deleted group left them. The operator has to adopt them before it chooses a
  // revision, or it would restart the pods that were left with them.
  std::vector<kubeapi::ControllerRevisionPtr> orphans;
  // Names that are taken, also by objects of other owners.
  std::set<std::string> names;

  // The revision of that name, or nullptr.
  [[nodiscard]] const Revision* find(std::string_view name) const;
};

// The group has those revisions whose controller has its uid.
RevisionHistory readHistory(const kubeapi::StatefulGroup& group,
                            const std::vector<kubeapi::ControllerRevisionPtr>& objects);

struct RevisionChoice {
  enum class Kind : std::uint8_t {
    kCurrent,  // the newest one
    kBump,     // an older one, which gets a new number: a rollback creates no object
    kCreate,   // a new one, which has to be created
    kBlocked,  // none can be created; `problem` says why, and pods stay as they are
  } kind = Kind::kBlocked;
  // With the number that it gets. Absent when blocked.
  std::optional<Revision> revision;
  int collisions = 0;  // for status.collisionCount and the next choice
  base::Status problem;
};

// `collisions`: at least status.collisionCount; one more after a creation met a name that was taken
// by something that is not in `history`. `agent_image`: the operator's default. A new revision
// pins it only if the group has no pinned image yet, or if a later restartTime recreates its pods.
RevisionChoice chooseRevision(const kubeapi::StatefulGroup& group, const RevisionHistory& history,
                              int collisions, std::string_view agent_image = {});

// Names of old revisions beyond `limit`, oldest first; never one of `live`.
std::vector<std::string> revisionsToDelete(const RevisionHistory& history,
                                           const std::set<std::string>& live, int limit);

}  // namespace stowage::statefulgroup
