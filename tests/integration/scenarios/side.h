// A Side runs scenarios on one control plane with one scheduler, either kube-scheduler or Stowage.
// The scheduler keeps running between scenarios. Not thread safe, but two sides share nothing and
// may be used from two threads.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "integration/scenarios/scenario.h"
#include "integration/scheduler/rest.h"

namespace stowage::testing {

class Side {
 public:
  Side(ControlPlane& cluster, bool is_kube);

  // Runs all steps. Returns a description of the first failure, or "" if there is none.
  std::string play(const Scenario& scenario);
  // A snapshot of the cluster that can be compared with the other side's. kube-scheduler's messages
  // that are known to differ are counted, and replaced with Stowage's messages.
  struct Seen {
    Json snapshot;
    std::vector<int> deviations;  // How often each of the scenario's deviations occurred.
    // The number of kube-scheduler's Preempted events that do not name the preemptor.
    int lost_preemptors = 0;
  };
  Seen look(const Scenario& scenario);
  // Deletes the scenario's objects and waits until the scheduler has seen the deletions.
  std::string cleanUp();

 private:
  std::string carryOut(const std::string& what, const Json& with);
  std::string create(const std::string& kind, const Json& object);
  std::string createPod(const std::string& name, const Json& brief);
  std::string patch(const Json& step);
  std::string remove(const Json& step);
  std::string bind(const Json& step);
  std::string rest(const Json& pods);
  std::string awaitExpected(const Scenario& scenario, const Json& expected);
  // Takes a snapshot that omits the events that depend only on timing.
  Json snapshot(const Scenario& scenario);
  std::string settle();
  std::string probe(std::size_t nodes, bool& seen);
  void removeAll(const std::string& kind);
  void endNamespace(const std::string& name);
  std::size_t countOf(const std::string& kind);

  bool is_kube_;
  Rest rest_;
  std::string ns_;
  std::set<std::string> namespaces_;
  std::map<std::string, std::string> names_by_uid_;
  bool unsettled_ = false;
  int probes_ = 0;
};

}  // namespace stowage::testing
