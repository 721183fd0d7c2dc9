// A fixture that runs a whole scheduler, with helpers for tests of gangs. Nodes have four cores,
// and each member, such as g-0, requests a whole node unless the test changes that. Not thread
// safe.
#pragma once

#include <fmt/format.h>

#include <functional>

#include "testing/builders/storage_builder.h"
#include "unit/scheduling/preemption/preemption_fixture.h"

namespace stowage::testing::gangs {

using scheduling::BindOutcome;
using ::testing::HasSubstr;

class Gangs : public PreemptionTest {
 protected:
  using Edit = std::function<void(PodBuilder&)>;

  // Adds nodes that are named after their rack, such as a0 and a1 in rack a.
  void addRack(const std::string& rack, int nodes) {
    for (int i = 0; i < nodes; ++i) h.add(node(rack + std::to_string(i)).label("rack", rack));
  }
  static PodBuilder member(const std::string& gang, int index, int minimum) {
    return makePod(fmt::format("{}-{}", gang, index))
        .cpu("4")
        .owner("Job", gang)
        .annotation("stowage.dev/min-count", std::to_string(minimum));
  }
  void addGang(const std::string& gang, int pods, int minimum, const Edit& edit = {}) {
    for (int i = 0; i < pods; ++i) {
      PodBuilder pod = member(gang, i, minimum);
      if (edit) edit(pod);
      h.add(pod);
    }
    h.settle();
  }
  // Returns a PodGroup named g.
  template <typename T = kubeapi::PodGroup>
  static T object(int minimum) {
    T made;
    made.meta = makePod("g").build()->meta;
    made.policy = kubeapi::PodGroup::Policy::kGang;
    made.min_count = minimum;
    return made;
  }
  template <typename T>
  void show(const T& given) {
    h.see(std::make_shared<const T>(given));
    h.settle();
  }
  static void inPodGroup(PodBuilder& pod) { pod.edit().spec.scheduling_group = "g"; }

  void configure(const config::GangsConfig& gangs, const char* profile = "stowage-scheduler") {
    scheduling::SchedulerOptions changed;
    changed.profiles = {scheduling::defaultProfile(profile)};
    changed.gangs = gangs;
    h.scheduler->reconfigure(changed);
  }
  // Schedules pods and confirms their binds through the watch, until no new bind is sent.
  void run() {
    for (std::size_t binds = SIZE_MAX;
         std::exchange(binds, h.binder.requests.size()) != h.binder.requests.size();) {
      h.settle();
      h.confirmAll();
    }
  }
  void pass(base::Duration time) {
    for (run(); time > base::Duration::zero(); time -= 5s) {
      h.advance(std::min<base::Duration>(time, 5s));
      run();
    }
  }
  void end(std::string_view pod) { h.remove(h.seen(pod)); }
  // Adds members that are already running: g-0 on a0, g-1 on a1, and so on.
  void addRunning(const std::string& gang, const std::string& rack, int pods, int minimum,
                  const Edit& edit = {}) {
    for (int i = 0; i < pods; ++i) {
      PodBuilder pod = member(gang, i, minimum);
      pod.node(rack + std::to_string(i));
      if (edit) edit(pod);
      h.add(pod);
    }
  }
  [[nodiscard]] std::vector<std::string> victims() const {
    std::vector<std::string> names;
    for (const auto& eviction : h.evictor.evictions) names.push_back(eviction.victim.name.str());
    std::ranges::sort(names);
    return names;
  }

  // Waits until every backoff has expired.
  void wait() {
    h.settle();
    h.advance(10s);
    h.settle();
  }
  // Returns the names of the pods whose binds were sent, in order.
  [[nodiscard]] std::string sent() const {
    std::string names;
    for (const auto& request : h.binder.requests)
      names += (names.empty() ? "" : " ") + request.pod.name.str();
    return names;
  }
  // Returns the last condition that the scheduler wrote for the pod, as "reason: message".
  [[nodiscard]] std::string told(std::string_view pod) const {
    std::string text;
    for (const auto& patch : h.status.patches) {
      if (patch.pod.name.view() == pod && !patch.reason.empty())
        text = patch.reason + ": " + patch.message;
    }
    return text;
  }
};

}  // namespace stowage::testing::gangs
