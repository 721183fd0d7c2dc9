// GangTable: the gangs of the cluster as the watches show them, with the members of all
// schedulers. A terminating pod is no member: else a job that restarts would start in part.
// Single-threaded; a part of ClusterCache.
#pragma once

#include <array>
#include <map>
#include <string>
#include <unordered_map>
#include <vector>

#include "scheduling/cache/gangs/membership.h"

namespace stowage::scheduling {

// What a gang demands, whichever API describes it.
struct GangSpec {
  std::size_t min_count = 1;
  kubeapi::ResourceList min_resources;
  Symbol topology_key;  // empty: any nodes
  bool disrupted_as_a_whole = false;
  std::string refusal;  // what Stowage cannot honour; empty: nothing
  friend bool operator==(const GangSpec&, const GangSpec&) = default;
};

struct Gang {
  GangKey key;
  kubeapi::PodGroupPtr object;  // null: it is missing, or the gang needs none
  GangSpec spec;
  std::map<Symbol, kubeapi::PodPtr> members;  // by uid; sorted, so that simulations repeat
  std::size_t bound = 0;                      // members with a node
  std::size_t gated = 0;                      // members with scheduling gates
  Symbol annotated;                           // uid of the member whose annotations are in `spec`
  std::map<Symbol, GangRun> succeeded;        // former members, by uid

  [[nodiscard]] bool known() const { return object != nullptr || key.api == GangApi::kNone; }
  [[nodiscard]] bool started() const { return known() && bound >= spec.min_count; }
  [[nodiscard]] bool partial() const { return bound > 0 && bound < spec.min_count; }
};

class GangTable {
 public:
  // These two return the gangs for which something has changed that decisions read.
  std::vector<GangKey> setPod(const kubeapi::PodPtr& pod);
  std::vector<GangKey> removePod(const Symbol& uid);
  // Adds or removes a pod that has succeeded.
  void setSucceeded(const Symbol& uid, const GangRun& run, bool exists);
  // Null removes the object. False: only its status has changed.
  bool setObject(const GangKey& key, kubeapi::PodGroupPtr object);

  // Why the PodGroups of an API cannot be read; empty: they can.
  void setOutage(GangApi api, std::string why) {
    outages_.at(static_cast<std::size_t>(api)) = std::move(why);
  }
  [[nodiscard]] const std::string& outage(GangApi api) const {
    return outages_.at(static_cast<std::size_t>(api));
  }

  [[nodiscard]] const Gang* find(const GangKey& key) const;
  // Null: the pod is no member.
  [[nodiscard]] const Gang* of(const Symbol& uid) const {
    if (by_member_.empty()) return nullptr;
    const auto found = by_member_.find(uid);
    return found == by_member_.end() ? nullptr : found->second;
  }
  [[nodiscard]] const auto& all() const { return gangs_; }
  [[nodiscard]] std::uint64_t version() const { return version_; }

 private:
  Gang& open(const GangKey& key);
  void dropIfEmpty(const Gang& gang);

  std::unordered_map<GangKey, Gang, GangKeyHash> gangs_;
  std::unordered_map<Symbol, Gang*> by_member_;
  std::array<std::string, 4> outages_;
  std::uint64_t version_ = 0;
};

}  // namespace stowage::scheduling
