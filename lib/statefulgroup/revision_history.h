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
  // Sorted by revision number, and then by name.
  std::vector<Revision> revisions;
  std::vector<Unreadable> unreadable;  // owned by the group, but not parsable
  // Revisions that a deleted group left without an owner. The operator must adopt them before it
  // chooses a revision, or it would restart the pods that were orphaned with them.
  std::vector<kubeapi::ControllerRevisionPtr> orphans;
  // Names that are taken, also by objects of other owners.
  std::set<std::string> names;

  // The revision of that name, or nullptr.
  [[nodiscard]] const Revision* find(std::string_view name) const;
};

// A revision belongs to the group if its controller reference has the group's UID.
RevisionHistory readHistory(const kubeapi::StatefulGroup& group,
                            const std::vector<kubeapi::ControllerRevisionPtr>& objects);

struct RevisionChoice {
  enum class Kind : std::uint8_t {
    kCurrent,  // the newest one
    kBump,     // an older one, which gets a new number: a rollback creates no object
    kCreate,   // a new one, which has to be created
    kBlocked,  // none can be created; `problem` says why, and pods stay as they are
  } kind = Kind::kBlocked;
  // The chosen revision with its new number. It is unset for kBlocked.
  std::optional<Revision> revision;
  int collisions = 0;  // for status.collisionCount and the next choice
  base::Status problem;
};

// `collisions` starts at status.collisionCount. The caller increases it if a new revision's name
// turns out to be taken by an object outside `history`. `agent_image` is the operator's default. A
// new revision pins it only if the group has no pinned image yet, or if a later restartTime
// recreates the pods anyway.
RevisionChoice chooseRevision(const kubeapi::StatefulGroup& group, const RevisionHistory& history,
                              int collisions, std::string_view agent_image = {});

// Returns the old revisions that exceed `limit`, oldest first. Those in `live` are always kept.
std::vector<std::string> revisionsToDelete(const RevisionHistory& history,
                                           const std::set<std::string>& live, int limit);

}  // namespace stowage::statefulgroup
