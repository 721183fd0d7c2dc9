// A DrainStory is a random test scenario: a small cluster, a client that drains nodes (the evictor)
// and a fault. It is generated from a seed before it runs, so that twin_test.cc can run the same
// scenario with and without Stowage. All times are seconds after the first cordon. Only the nodes a
// and b are drained, never c.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace stowage::testing {

struct DrainStory {
  enum class Kind : std::uint8_t {
    kPlain,
    kRecreate,
    kStatefulSet,
    kSecondPodCrashes,
    kSecondPodWaits,
    kRollout,
    kBrokenRollout,
    kPolicyEngine,  // No other pod can be created or patched while it is down.
    kZoneSpread,    // Its spread constraint keeps a second pod off all schedulable nodes.
  };
  enum class Budget : std::uint8_t { kNone, kOneUnavailable, kBlocking };
  struct Workload {
    Kind kind = Kind::kPlain;
    std::string nodes;  // Each letter names the node of one replica.
    Budget budget = Budget::kNone;
    int start = 0;
    int stop = 0;
    int min_ready = 0;
  };
  enum class Capacity : std::uint8_t { kPlenty, kShort, kNodeArrives, kFullQuota };
  enum class Ending : std::uint8_t { kNothing, kUncordon, kDeleteNode, kSwitchOff };
  enum class Fault : std::uint8_t {
    kNone,
    kLateWatch,
    kLostCall,
    kFailedWrite,
    kNewLeader,
    kNoScheduler
  };

  std::vector<Workload> workloads;
  Capacity capacity = Capacity::kPlenty;
  int free_slots = 0;  // How many more pods fit while capacity is short.
  int node_arrives = 0;
  bool one_by_one = false;
  int retry = 0;
  std::optional<int> timeout;
  // This happens after the timeout, even if the drain has succeeded.
  Ending ending = Ending::kNothing;
  int ending_delay = 0;
  std::optional<int> second_drain;  // When the drain of node b begins.
  Fault fault = Fault::kNone;
  int fault_number =
      0;  // Depending on the fault: a delay, the number of a call or write, or a time.

  [[nodiscard]] bool removesMachines() const { return timeout && ending >= Ending::kDeleteNode; }
};

DrainStory drawDrainStory(std::uint64_t seed);
std::string describe(const DrainStory& story);
// Returns the simpler scenarios that omit one workload or one complication, for shrinking a
// failure.
std::vector<DrainStory> simplerStories(const DrainStory& story);

// The outcome as a user would see it. It is derived from API objects and the model, without using
// the product's logic.
struct DrainOutcome {
  struct Workload {
    int outages = 0;
    int seconds_down = 0;
    bool is_down = false;
    bool has_replicas = false;
  };
  std::vector<Workload> workloads;
  std::optional<int> drained_at;  // It is unset unless all drains have succeeded.
  int unreported_outages = 0;
  bool has_released_pods = false;
  bool is_admission_down = false;
  std::string timeline;
};

// `luck` decides which of several pending pods is scheduled first.
DrainOutcome playDrainStory(const DrainStory& story, bool with_stowage, std::uint64_t luck);

}  // namespace stowage::testing
