// GangWorld holds the API server's state in a random gang scenario, and checks the invariants that
// the scheduler must maintain. The checks share no code with the scheduler. Not thread safe.
#pragma once

#include <algorithm>
#include <deque>
#include <map>
#include <stdexcept>
#include <string>
#include <vector>

#include "kubeapi/pod.h"

namespace stowage::testing {

struct GangWorld {
  enum class Kind : std::uint8_t { kKubernetes, kCoscheduling, kVolcano, kLabel, kLonePod };
  struct Node {
    int cores = 0;
    int rack = 0;
  };
  struct Member {
    int cores = 0;        // 1, 2 or 4
    kubeapi::PodPtr pod;  // null if the pod does not exist
    bool has_volume = false;
    [[nodiscard]] bool alive() const { return pod != nullptr && !pod->meta.deletion_time; }
    [[nodiscard]] bool runs() const { return alive() && !pod->spec.node_name.empty(); }
    [[nodiscard]] bool waits() const { return alive() && !runs(); }
  };
  struct Gang {
    std::string name;
    Kind kind = Kind::kLabel;
    int minimum = 1;
    int priority = 0;
    bool one_rack = false;
    bool evicted_whole = false;
    bool has_claims = false;
    // Sorted by size, largest first. If there are more members than the minimum, all have the same
    // size.
    std::vector<Member> members;
    bool has_object = false;
    bool ended = false;
    bool ever_bound = false;
    bool sent = false;  // the current leader has sent a bind for this gang
    bool hurt = false;  // a bind was refused or lost, or a member was evicted
    [[nodiscard]] int running() const {
      return static_cast<int>(std::ranges::count_if(members, &Member::runs));
    }
    [[nodiscard]] bool partial() const { return running() > 0 && running() < minimum; }
  };
  static constexpr int kRacks = 3;

  std::map<base::Symbol, Node> nodes;
  std::deque<Gang> gangs;

  static void require(bool holds, const Gang& gang, const char* otherwise) {
    if (!holds) throw std::runtime_error(gang.name + " " + otherwise);
  }

  [[nodiscard]] std::map<base::Symbol, Node> freeRoom() const {
    auto room = nodes;
    for (const Gang& gang : gangs) {
      for (const Member& member : gang.members) {
        if (member.pod != nullptr && !member.pod->spec.node_name.empty())
          room.at(member.pod->spec.node_name).cores -= member.cores;
      }
    }
    return room;
  }

  [[nodiscard]] bool mayUse(const Gang& gang, int rack) const {
    return !gang.one_rack || std::ranges::none_of(gang.members, [&](const Member& member) {
      return member.runs() && nodes.at(member.pod->spec.node_name).rack != rack;
    });
  }

  // Returns how many pending members fit. The sizes are powers of two, so placing each member on
  // the first node that fits is optimal.
  [[nodiscard]] int roomFor(const Gang& gang) const {
    int most = 0;
    for (int rack = 0; rack < (gang.one_rack ? kRacks : 1); ++rack) {
      if (!mayUse(gang, rack)) continue;
      auto room = freeRoom();
      int placed = 0;
      for (const Member& member : gang.members) {
        const auto node = std::ranges::find_if(room, [&](const auto& each) {
          return each.second.cores >= member.cores && (!gang.one_rack || each.second.rack == rack);
        });
        if (!member.waits() || node == room.end()) continue;
        node->second.cores -= member.cores;
        ++placed;
      }
      most = std::max(most, placed);
    }
    return most;
  }

  // Checks that a gang's first binds reach its minimum. `binds` is the number sent in one step.
  static void checkSent(const Gang& gang, int binds) {
    require(gang.sent || gang.ever_bound || binds >= gang.minimum, gang, "starts in part");
  }

  void checkBind(const Gang& gang, const Member& member, const base::Symbol& node) const {
    require(freeRoom().at(node).cores >= member.cores, gang, "overfills a node");
    require(mayUse(gang, nodes.at(node).rack), gang, "leaves its rack");
    require(member.has_volume == gang.has_claims, gang, "is bound before its volume");
  }

  // Returns true if a waiting gang would fit while another gang runs below its minimum. The
  // scheduler may then be reserving the free capacity for that other gang.
  [[nodiscard]] bool isRoomHeldBack() const {
    return std::ranges::any_of(gangs, [&](const Gang& gang) {
      return gang.has_object && std::ranges::any_of(gang.members, &Member::waits) &&
             roomFor(gang) >= std::max(gang.minimum - gang.running(), 1) &&
             std::ranges::any_of(
                 gangs, [&](const Gang& other) { return &other != &gang && other.partial(); });
    });
  }

  // Call this when all API calls have been answered and all backoffs have expired.
  void checkAtRest() const {
    for (const Gang& gang : gangs) {
      require(!gang.partial() || gang.hurt, gang, "is partly bound without a fault");
      if (std::ranges::none_of(gang.members, &Member::waits)) continue;
      require(!gang.has_object || roomFor(gang) < std::max(gang.minimum - gang.running(), 1), gang,
              "waits although there is room");
      for (const Member& member : gang.members) {
        if (!member.waits()) continue;
        const auto& status = member.pod->status;
        require(status.nominated_node.empty(), gang, "waits and holds a nomination");
        require(!status.conditions.empty() && status.conditions[0].reason == "Unschedulable", gang,
                "has a waiting member that autoscalers do not see");
      }
    }
  }

  // Call this after ending every gang that reached its minimum. A pod that still runs then belongs
  // to a partly started gang, which indicates a deadlock.
  void checkAtEnd() const {
    for (const Gang& gang : gangs) require(gang.running() == 0, gang, "is in a deadlock");
  }
};

}  // namespace stowage::testing
