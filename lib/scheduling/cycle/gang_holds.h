// GangHolds decides which gangs reserve capacity, and on which nodes. The reservations of one gang
// are called a hold, and HeldRoom stores them. Single-threaded.
//
//   kPending ─ starts ─► kRunning ─ loses a member ─► kBelowMinimum ─ giveUp() ─► kEvicted
//
// A gang returns to kRunning when it has its minimum again, and to kPending when no member has a
// node. Phase says what it reserves in each state.
//
// Each hold ends after holdTimeout. A new leader derives them from the cache.
#pragma once

#include <optional>
#include <set>
#include <unordered_map>
#include <vector>

#include "scheduling/algorithm/gangs/decide_gang.h"
#include "scheduling/cycle/held_room.h"
#include "scheduling/cycle/search_pace.h"

namespace stowage::scheduling {

// Returns the profile of the gang's members, or null if they belong to another scheduler.
ProfileRunner* profileOfGang(const Context& context, const Gang& gang);

class GangHolds {
 public:
  GangHolds(Context& context, const ClusterView& cluster)
      : context_(context), cluster_(cluster), room_(context) {}

  // The gang has changed, or is gone.
  void changed(const GangKey& key);
  // Call this before the GangTable removes a member that has a node.
  void losing(const Gang& gang, const kubeapi::PodPtr& member);
  void onPodLeft(const kubeapi::Pod& pod);
  enum class Tried : std::uint8_t { kPlaced, kLacksRoom, kOtherwise };
  void tried(const Gang& gang, Tried result);
  // Returns whether the gang has long waited for capacity that other pods use, while
  // holdForFirstAfter is off.
  [[nodiscard]] bool mayStarve(const Gang& gang) const;
  // The gang is being evicted, and holds nothing until it has started again.
  void giveUp(const GangKey& key);

  // Brings the holds up to date. The leader calls this before each decision.
  void refresh();
  [[nodiscard]] base::SteadyTime nextTimer() const { return std::min(next_due_, first_due_); }

 private:
  // The nodes to reserve for pending members, or for the replacements of lost members.
  struct Plan {
    std::vector<std::pair<kubeapi::PodPtr, Symbol>> members;  // with their nodes
    std::vector<Symbol> awaited;                              // uids of the pods that must end
    Symbol domain;
    base::WallTime since{};         // when the first plan of this hold was made
    std::uint64_t room_events = 0;  // Context::room_events when the plan was last checked
  };
  enum class Phase : std::uint8_t {
    kPending,  // after holdForFirstAfter, the first gang reserves the nodes that are free soonest
    kRunning,  // reserves the rest of minResources, until its pods request that much
    kBelowMinimum,  // reserves capacity for the replacements of its lost members
    kEvicted,       // reserves nothing
  };
  struct State {
    Phase phase = Phase::kPending;
    GangProgress progress;  // Lets a search for a plan resume after reaching its work limit.
    std::optional<Plan> plan;
    base::SteadyTime plans_after{};
    std::optional<base::SteadyTime> lacks_room_since;
    // These two fields order the gangs of which no member has a node.
    std::int32_t priority = 0;
    base::WallTime created{};
    // The remaining fields apply once a member has a node.
    bool placed_here = false;  // This scheduler process has placed the gang.
    std::optional<base::SteadyTime> started_at;
    bool has_had_min_resources = false;
    base::SteadyTime below_since{};
    std::vector<kubeapi::PodPtr> lost;  // oldest first
  };
  enum class Planned : std::uint8_t { kYes, kNo, kLater };

  [[nodiscard]] const config::GangsConfig& settings() const { return context_.options.gangs; }
  void refreshAt(const GangKey& key, base::SteadyTime due);
  void refresh(const Gang& gang, State& state);
  bool holdMinResources(const Gang& gang, State& state, const std::vector<kubeapi::PodPtr>& placed);
  bool holdForMissing(const Gang& gang, State& state, const std::vector<kubeapi::PodPtr>& placed);
  bool holdForFirst(const Gang& gang, State& state);
  void chooseFirst();

  // These functions are defined in gang_hold_plans.cc.
  [[nodiscard]] Plan roomOfLostMembers(const State& state, std::size_t missing) const;
  [[nodiscard]] std::vector<kubeapi::PodPtr> waitingPods(const Gang& gang) const;
  [[nodiscard]] bool hasOversizedMember(const Gang& gang) const;
  Planned makePlan(const Gang& gang, State& state, const std::vector<kubeapi::PodPtr>& pods);
  void improvePlan(const Gang& gang, State& state);
  [[nodiscard]] bool isUsable(const Plan& plan) const;
  [[nodiscard]] AmountsByNode amountsOf(const Plan& plan) const;
  [[nodiscard]] base::SteadyTime laterPlan() const;
  bool addMinResources(const Gang& gang, const Amounts& rest, const Symbol& domain,
                       AmountsByNode& room) const;

  Context& context_;
  const ClusterView& cluster_;
  HeldRoom room_;
  SearchPace pace_;
  std::unordered_map<GangKey, State, GangKeyHash> states_;  // of gangs with members
  std::map<GangKey, base::SteadyTime> due_;  // The map is ordered to make runs reproducible.
  base::SteadyTime next_due_ = base::SteadyTime::max();
  std::set<GangKey> awaiting_;  // their plans wait for pods to end
  std::optional<GangKey> first_;
  base::SteadyTime first_until_{};
  // After the hold of a pending gang times out, no pending gang gets a hold until this time.
  base::SteadyTime first_pause_until_{};
  base::SteadyTime first_due_ = base::SteadyTime::max();
};

}  // namespace stowage::scheduling
