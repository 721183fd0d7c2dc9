// Pure functions that compute a group's status from what was observed and done.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "kubeapi/stowage/stateful_group.h"
#include "statefulgroup/plan/group_plan.h"

namespace stowage::statefulgroup {

// The answer of the API server to a dry run with a pod of the present template.
struct TemplateCheck {
  enum class State : std::uint8_t { kUnknown, kValid, kRejected } state = State::kUnknown;
  std::string message;  // why the template is not valid, or could not be checked
};

// The progress of agent.removeShard in the last unreleased shard.
struct ShardRemoval {
  bool released = false;
  bool blocked = false;  // the first failure was at least membership.timeoutSeconds ago
  std::string waits_for = {};
};

struct StatusInput {
  const ObservedGroup& view;
  const GroupPlan& plan;
  TemplateCheck template_check;
  std::int32_t collision_count = 0;
  // The first error of this reconcile in each shard, or an empty string, in the order of the view.
  std::vector<std::string> errors;
  // An error that concerns the whole group.
  std::string error;
  // If not empty, this is why the API server rejected the change of a claim.
  std::string claim_refusal = {};
  // For each shard, the operation that this reconcile began if no pod has its record.
  std::vector<std::optional<kubeapi::group::InFlight>> begun = {};
  // Indexes of the shards in the view for which the API server refused the next pod of a member, or
  // its claims.
  std::set<std::size_t> recreation_refused = {};
  // If not empty, this says that another owner has the name of a headless Service.
  std::string headless_conflict = {};
  ShardRemoval shard_removal = {};
  // If not empty, this says that a StatefulSet competes for the names of the group's pods.
  std::string statefulset_conflict = {};
};

// At most 64 unhealthy replicas are listed, and a text has at most 1 KiB.
kubeapi::group::Status statusOf(const StatusInput& input);

// Compares two statuses, and ignores the timestamps of conditions.
bool sameStatus(const kubeapi::group::Status& a, const kubeapi::group::Status& b);

// status.selector: the pods of one shard, since spec.replicas counts those. An autoscaler
// multiplies their average by their number.
std::string selectorOf(const kubeapi::StatefulGroup& group);

// The group has had its quorum before. A group that is starting has not lost anything yet.
bool wasFormed(const kubeapi::StatefulGroup& group);

// Every wanted member is available, not behind, and as the spec wants it now, and no other member
// exists. That includes members that a partition holds back, and with OnDelete outdated ones.
bool asWanted(const ObservedGroup& view);

// The reason of Available when no member serves a shard, and the user has allowed that.
inline constexpr std::string_view kNotServing = "NotServing";
// The reason of Ready and Available when an agent reports that clients cannot write.
inline constexpr std::string_view kWritesFail = "WritesFail";
// The reason of Ready and Available when no ready member leads a shard.
inline constexpr std::string_view kNoLeader = "NoLeader";

// Every wanted member is available at the update revision, and no other member exists. Members that
// were unavailable before the rollout do not count, once they have had the time to recover.
bool rolledOut(const ObservedGroup& view);

}  // namespace stowage::statefulgroup
