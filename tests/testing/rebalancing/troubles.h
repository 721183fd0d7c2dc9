// Troubles injects faults into a random scenario. A trouble is a fault that lasts for some time,
// and an incident changes an object once. Not thread safe.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "testing/rebalancing/promises.h"
#include "testing/rebalancing/random_cluster.h"

namespace stowage::testing {

class Troubles {
 public:
  struct Kind {
    const char* name;
    std::uint64_t weight;
    // Starts the fault, and returns a function that ends it.
    std::function<void()> (*begin)(Troubles&);
    bool between_calls = false;  // The fault can start in the middle of a rebalancer step.
    bool needs_many_nodes = false;
  };
  static const std::vector<Kind>& kinds();
  // Returns the names of all troubles and incidents.
  static std::vector<std::string> names();

  Troubles(ModelCluster& cluster, RandomCluster& random, const Promises& promises)
      : cluster_(cluster), random_(random), promises_(promises) {}

  const Kind& anyKind();
  // Starts a fault for some seconds or minutes. With `lasting`, it continues until endAll().
  void begin(const Kind& kind, bool lasting = false);
  void causeIncident();
  void scaleDown();
  // Scales a workload up by one pod, and makes a quota reject its new pods until endAll().
  void exceedQuota();
  void changeLeader();
  // Ends the faults that have expired. Call this before each tick.
  void proceed();
  // Ends all faults, and repairs what the incidents have broken.
  void endAll();

  std::set<std::string> hit;      // The faults and incidents that occurred during a move.
  std::vector<std::string> told;  // A log for the report of a failed scenario.

 private:
  struct Active {
    base::WallTime until;
    std::function<void()> end;
  };
  struct Incident {
    const char* name;
    std::uint64_t weight;
    void (*cause)(Troubles&);
  };
  static const std::vector<Incident>& incidents();

  void tell(const std::string& what);
  void met(const std::string& name);
  ModelWorkload& victim();
  std::function<void()> cutOff(const std::vector<Symbol>& nodes);
  std::function<void()> delayWatches();
  void disturbNode();
  void disturbPod();

  ModelCluster& cluster_;
  RandomCluster& random_;
  const Promises& promises_;
  std::map<std::string, Active> active_;
  std::deque<snapshot::Snapshot> past_;  // Recent snapshots, kept while the watches are stale.
  std::size_t lag_ = 0;                  // How many ticks the watches are behind.
  bool pods_lag_ = false;
  bool controllers_lag_ = false;
};

}  // namespace stowage::testing
