#include "statefulgroup/revision_history.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <tuple>

#include "base/text.h"
#include "statefulgroup/names.h"
#include "statefulgroup/revision_content.h"

namespace stowage::statefulgroup {

namespace {

using base::Code;
using base::Status;

enum class Owner { kUs, kNobody, kOther };

Owner ownerOf(const kubeapi::ObjectMeta& meta, const Symbol& group_uid) {
  for (const kubeapi::OwnerReference& owner : meta.owners) {
    if (owner.controller) return owner.uid == group_uid ? Owner::kUs : Owner::kOther;
  }
  return Owner::kNobody;
}

RevisionChoice blocked(Code code, std::string problem) {
  RevisionChoice choice;
  choice.problem = Status(code, std::move(problem));
  return choice;
}

RevisionChoice numbersUsedUp() {
  return blocked(Code::kResourceExhausted,
                 "no revision number is left; delete the revision with the highest number");
}

// Finds a revision of a newer operator that is more recent than all readable revisions. This
// operator cannot render its pods.
const RevisionHistory::Unreadable* findUnsupportedRevision(const RevisionHistory& history) {
  const std::int64_t newest = history.revisions.empty() ? -1 : history.revisions.back().number();
  for (const auto& other : history.unreadable) {
    if (other.problem.code() == Code::kUnsupported && other.number > newest) return &other;
  }
  return nullptr;
}

// Above every number that is in use.
std::int64_t nextNumber(const RevisionHistory& history) {
  std::int64_t highest = 0;
  for (const Revision& revision : history.revisions) {
    highest = std::max(highest, revision.number());
  }
  for (const auto& other : history.unreadable) {
    if (other.number <= Revision::kMaxNumber) highest = std::max(highest, other.number);
  }
  return highest + 1;
}

// Keeps the pinned image, because a new one would recreate the pods even for an in-place change.
std::string_view agentImageToPin(const kubeapi::StatefulGroup& group,
                                 const RevisionHistory& history, std::string_view of_operator) {
  if (history.revisions.empty()) return of_operator;
  const RevisionContent& newest = history.revisions.back().content();
  const auto& restart = group.spec.restart_time;
  // These timestamps sort chronologically as strings.
  const bool restarts = restart && base::formatTime(*restart) > newest.restart_time;
  return restarts || newest.agent_image.empty() ? of_operator : newest.agent_image;
}

RevisionChoice newRevision(const kubeapi::StatefulGroup& group, const RevisionHistory& history,
                           int collisions, std::string_view agent_image) {
  const std::string data = revisionData(group, agent_image);
  const std::int64_t number = nextNumber(history);
  if (number > Revision::kMaxNumber) return numbersUsedUp();
  if (data.size() > kubeapi::group::RawJson::kMaxBytes) {
    return blocked(Code::kInvalidArgument,
                   "template and shardOverrides are larger than 512 KiB together");
  }
  const Names names(group);
  RevisionChoice choice;
  choice.kind = RevisionChoice::Kind::kCreate;
  choice.collisions = std::max(collisions, 0);
  // The loop ends because only a finite number of names is taken.
  while (history.names.contains(names.revision(revisionHash(data, choice.collisions)))) {
    ++choice.collisions;
  }
  auto revision =
      Revision::fromData(names.revision(revisionHash(data, choice.collisions)), number, data);
  if (!revision) return blocked(revision.error().code(), revision.error().message());
  choice.revision = *revision;
  return choice;
}

// Recovers the collision count from a revision's name. The reconcile that created the revision
// ended before it could write the count to the status.
int collisionCountOf(const Names& names, const std::string& data, const std::string& name) {
  constexpr int kMaxSeeds = 10;  // as many as one reconcile tries
  for (int seed = 0; seed < kMaxSeeds; ++seed) {
    if (names.revision(revisionHash(data, seed)) == name) return seed;
  }
  return 0;
}

}  // namespace

const Revision* RevisionHistory::find(std::string_view name) const {
  const auto found = std::find_if(revisions.begin(), revisions.end(),
                                  [&](const Revision& r) { return r.name() == name; });
  return found == revisions.end() ? nullptr : &*found;
}

RevisionHistory readHistory(const kubeapi::StatefulGroup& group,
                            const std::vector<kubeapi::ControllerRevisionPtr>& objects) {
  RevisionHistory history;
  for (const auto& object : objects) {
    history.names.insert(object->meta.name.str());
    const Owner owner = ownerOf(object->meta, group.meta.uid);
    if (owner == Owner::kNobody) history.orphans.push_back(object);
    if (owner != Owner::kUs) continue;
    auto revision = Revision::parse(*object);
    if (revision) {
      history.revisions.push_back(std::move(*revision));
    } else {
      history.unreadable.push_back({object->meta.name, object->revision, revision.error()});
    }
  }
  std::sort(history.revisions.begin(), history.revisions.end(),
            [](const Revision& a, const Revision& b) {
              return std::forward_as_tuple(a.number(), a.name()) <
                     std::forward_as_tuple(b.number(), b.name());
            });
  return history;
}

RevisionChoice chooseRevision(const kubeapi::StatefulGroup& group, const RevisionHistory& history,
                              int collisions, std::string_view agent_image) {
  if (const auto* newer = findUnsupportedRevision(history)) {
    return blocked(newer->problem.code(),
                   fmt::format("revision {}: {}", newer->name.view(), newer->problem.message()));
  }
  const auto& revisions = history.revisions;
  // Each with its own image of the agent: a newer operator finds what an older one made.
  std::map<std::string_view, std::string> data;
  const auto same = std::find_if(revisions.rbegin(), revisions.rend(), [&](const Revision& r) {
    std::string& wanted = data[r.pinnedAgentImage()];
    if (wanted.empty()) wanted = revisionData(group, r.pinnedAgentImage());
    return r.data() == wanted;
  });
  if (same == revisions.rend())
    return newRevision(group, history, collisions, agentImageToPin(group, history, agent_image));
  RevisionChoice choice;
  choice.collisions =
      std::max(collisions, collisionCountOf(Names(group), same->data(), same->name()));
  choice.kind = RevisionChoice::Kind::kCurrent;
  choice.revision = *same;
  if (same == revisions.rbegin()) return choice;
  const std::int64_t number = nextNumber(history);
  if (number > Revision::kMaxNumber) return numbersUsedUp();
  choice.kind = RevisionChoice::Kind::kBump;
  choice.revision = same->renumbered(number);
  return choice;
}

std::vector<std::string> revisionsToDelete(const RevisionHistory& history,
                                           const std::set<std::string>& live, int limit) {
  std::vector<std::pair<std::int64_t, std::string>> old;
  for (const Revision& revision : history.revisions) {
    if (!live.contains(revision.name())) old.emplace_back(revision.number(), revision.name());
  }
  for (const auto& other : history.unreadable) {
    if (!live.contains(other.name.str())) old.emplace_back(other.number, other.name.str());
  }
  std::sort(old.begin(), old.end());
  const std::size_t kept = static_cast<std::size_t>(std::max(limit, 0));
  std::vector<std::string> names;
  for (std::size_t i = 0; i + kept < old.size(); ++i) names.push_back(std::move(old[i].second));
  return names;
}

}  // namespace stowage::statefulgroup
