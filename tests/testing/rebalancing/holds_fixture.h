// The fixture for the tests of the eviction webhook. The webhook "holds" an eviction by refusing it
// for a limited time, so that a replacement pod can start first.
#pragma once

#include "testing/rebalancing/start_first_fixture.h"

namespace stowage::testing {

using Verdict = drains::EvictionVerdict::Result;

class Holds : public StartFirst {
 protected:
  Holds() { cluster.webhook_works = true; }

  ModelWorkload& withoutBudget(const std::string& name, const std::vector<Symbol>& on = {"a"}) {
    return withoutBudget(makePod(name), on);
  }
  ModelWorkload& withoutBudget(const PodBuilder& pod, const std::vector<Symbol>& on = {"a"}) {
    ModelWorkload& workload = deploy(pod, on);
    workload.min_available.reset();
    return workload;
  }
  void editNode(const Symbol& name, const std::function<void(kubeapi::Node&)>& change) {
    auto node = std::make_shared<kubeapi::Node>(*cluster.nodes.at(name));
    change(*node);
    cluster.setNode(node);
  }
  void close(const Symbol& name, bool closed = true) {
    editNode(name, [&](kubeapi::Node& node) { node.unschedulable = closed; });
  }
  void labelNode(const char* key, const char* value) {
    editNode("a", [&](kubeapi::Node& node) { node.meta.labels.set(key, value); });
  }
  Verdict ask(const ModelWorkload& workload, std::size_t member = 0) {
    return cluster.askWebhook(*workload.members.at(member)).result;
  }
  // Retries the eviction of the workload's oldest pod until the webhook allows it, and returns how
  // long that took.
  base::Duration heldFor(const ModelWorkload& workload) {
    base::Duration time{};
    for (; time < std::chrono::hours(1) && ask(workload) == Verdict::kHeld; time += kTick)
      cluster.tick(kTick);
    return time;
  }
  [[nodiscard]] std::vector<std::string> notHeldEvents() const {
    std::vector<std::string> notes;
    for (const scheduling::PodEvent& event : cluster.events.events) {
      if (event.reason == "NotHeld") notes.push_back(event.note);
    }
    return notes;
  }
  [[nodiscard]] bool anyAnnotated() const {
    return std::ranges::any_of(cluster.pods, [](const auto& each) {
      return drains::hasEvictionAnnotation(*each.second.object);
    });
  }
};

}  // namespace stowage::testing
