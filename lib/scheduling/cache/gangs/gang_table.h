// GangTable tracks the gangs (groups of pods that must start together) of all schedulers, as the
// watches show them. A terminating pod is not a member, because a restarted job could otherwise
// start with too few pods. For the same reason, the old pods of a recreated controller move to a
// gang of their own, whose key is `superseded`. Single-threaded; a part of ClusterCache.
#pragma once

#include <array>
#include <map>
#include <string>
#include <unordered_map>
#include <vector>

#include "kubeapi/object_change.h"
#include "kubeapi/resource_quota.h"
#include "kubeapi/workload_controller.h"
#include "scheduling/cache/gangs/membership.h"

namespace stowage::scheduling {

// The behaviour that differs between the PodGroup APIs. See docs/reference/gangs.md.
struct GangRules {
  // If true, one member with a scheduling gate blocks the gang. Otherwise that member is not
  // counted.
  bool waits_for_every_gate = false;
  bool counts_completed = true;    // Completed pods count towards the minimum.
  bool tries_other_orders = true;  // If false, the members are only tried oldest first.
  // All members must have the same priority, preemption policy and scheduler.
  bool has_one_priority = false;
  enum class Status : std::uint8_t { kNone, kCondition, kPhase } writes = Status::kNone;
  friend bool operator==(const GangRules&, const GangRules&) = default;
};

// What a gang demands, whichever API describes it.
struct GangSpec {
  GangRules rules;
  std::size_t min_count = 1;
  kubeapi::ResourceList min_resources = {};
  Symbol topology_key = {};  // The members' nodes must agree in this label, if it is set.
  bool disrupted_as_a_whole = false;
  std::string refusal = {};  // Describes an invalid or unsupported setting, if there is one.
  friend bool operator==(const GangSpec&, const GangSpec&) = default;
};

struct Gang {
  // The incarnation of a controller that owns the current members.
  struct Instance {
    Symbol id;
    std::size_t members = 0;
    base::WallTime newest{};  // The creation time of its newest member.
  };
  using Runs = std::map<std::pair<Symbol, Symbol>, std::size_t>;  // pods, by owner and attempt

  GangKey key;
  kubeapi::PodGroupPtr object;  // null: it is missing, or the gang needs none
  GangSpec spec;
  // Sorted by UID, so that simulations are deterministic.
  std::map<Symbol, kubeapi::PodPtr> members;
  std::size_t bound = 0;                // members with a node
  std::size_t gated = 0;                // members with scheduling gates
  Symbol annotated;                     // uid of the member whose annotations are in `spec`
  std::map<Symbol, Instance> creators;  // by name
  Runs runs;                            // The number of members in each run.
  std::map<Symbol, GangRun> succeeded;  // former members, by uid
  Runs succeeded_runs;
  // Pods of the members' runs that have succeeded, and indexes that have failed for good.
  std::size_t completed = 0;
  // The peak of `completed` since the gang was last empty. Completed pods may have been deleted
  // since.
  std::size_t most_completed = 0;
  bool is_scaled_down = false;  // its only Job wants fewer pods than the minimum
  std::size_t expected = 0;     // the pods that its Jobs will run at once, as far as they are known

  [[nodiscard]] bool known() const {
    return !key.superseded && (object != nullptr || key.api == GangApi::kNone);
  }
  [[nodiscard]] bool started() const { return known() && bound >= spec.min_count; }
  [[nodiscard]] bool partial() const { return known() && bound > 0 && bound < spec.min_count; }
  [[nodiscard]] bool belowMinimum() const {
    return partial() && bound + completed < spec.min_count;
  }
};

class GangTable {
 public:
  // These three return the gangs for which something has changed that decisions read.
  std::vector<GangKey> setPod(const kubeapi::PodPtr& pod);
  std::vector<GangKey> removePod(const Symbol& uid);
  std::vector<GangKey> setJob(const kubeapi::ObjectChange<kubeapi::WorkloadController>& change);
  void setQuota(const kubeapi::ObjectChange<kubeapi::ResourceQuota>& change);
  // Adds or removes a pod that has succeeded.
  void setSucceeded(const Symbol& uid, const GangRun& run, bool exists);
  // Sets the PodGroup, or removes it if `object` is null. Returns false if the change does not
  // affect scheduling, as with a status update.
  bool setObject(const GangKey& key, kubeapi::PodGroupPtr object);

  // Records why the PodGroups of an API cannot be read. An empty string ends the outage.
  void setOutage(GangApi api, std::string why) {
    outages_.at(static_cast<std::size_t>(api)) = std::move(why);
  }
  [[nodiscard]] const std::string& outage(GangApi api) const {
    return outages_.at(static_cast<std::size_t>(api));
  }

  [[nodiscard]] const Gang* find(const GangKey& key) const;
  // Returns the gang of the pod with this UID, or null.
  [[nodiscard]] const Gang* of(const Symbol& uid) const {
    if (by_member_.empty()) return nullptr;
    const auto found = by_member_.find(uid);
    return found == by_member_.end() ? nullptr : found->second;
  }
  [[nodiscard]] const auto& all() const { return gangs_; }
  using Quotas = std::map<Symbol, kubeapi::ResourceQuotaPtr>;  // by name
  // Returns the namespace's ResourceQuotas, except those with scopes.
  [[nodiscard]] const Quotas& quotasIn(const Symbol& ns) const;
  [[nodiscard]] std::uint64_t version() const { return version_; }

 private:
  struct JobProgress {
    std::size_t succeeded = 0;
    std::size_t failed_indexes = 0;
    std::optional<std::int32_t> parallelism = {};
    std::optional<std::int32_t> completions = {};
    friend bool operator==(const JobProgress&, const JobProgress&) = default;
  };

  Gang& open(const GangKey& key);
  void dropIfEmpty(const Gang& gang);
  void admit(const kubeapi::PodPtr& pod, GangKey key, std::vector<GangKey>& changed);
  void attach(const kubeapi::PodPtr& pod, const GangKey& key);
  std::optional<base::WallTime> detach(const Symbol& uid);
  void countCompleted(Gang& gang) const;

  std::unordered_map<GangKey, Gang, GangKeyHash> gangs_;
  std::unordered_map<Symbol, Gang*> by_member_;
  std::unordered_map<Symbol, JobProgress> jobs_;  // by uid
  std::unordered_map<Symbol, Quotas> quotas_;     // by namespace
  std::array<std::string, 4> outages_;
  std::uint64_t version_ = 0;
};

}  // namespace stowage::scheduling
