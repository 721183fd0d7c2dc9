#include "scenarios/player.h"

#include <utility>

namespace stowage::scenarios {

Player::Player(const Scenario& scenario, const scheduling::Profile& profile, std::uint64_t tie_seed)
    : scenario_(scenario), cluster_(scenario, profile, tie_seed) {
  controllers_.reserve(scenario.workloads.size());
  for (const Scenario::Workload& workload : scenario.workloads)
    controllers_.emplace_back(cluster_, workload);
}

snapshot::ClusterObjects Player::objects() const {
  snapshot::ClusterObjects all = cluster_.lasting();
  for (const WorkloadController& controller : controllers_) {
    for (const kubeapi::PodPtr& pod : controller.pods()) all.put(pod);
  }
  return all;
}

WorkloadController& Player::change(std::size_t workload) {
  busy_.insert(workload);
  return controllers_[workload];
}

void Player::settle() {
  for (bool changed = true; changed;) {
    changed = false;
    for (const std::size_t workload : busy_) changed |= controllers_[workload].reconcile();
    cluster_.schedule();
  }
  std::erase_if(busy_,
                [&](std::size_t workload) { return !controllers_[workload].isRollingOut(); });
}

void Player::wait(std::chrono::minutes time) {
  for (; time.count() > 0; --time) {
    cluster_.wait(std::chrono::minutes(1));
    bool any_ended = false;
    for (std::size_t i = 0; i < controllers_.size(); ++i) {
      if (!controllers_[i].finishJobs()) continue;
      busy_.insert(i);
      any_ended = true;
    }
    if (any_ended) settle();
  }
}

void Player::emptyNode(kubeapi::Node node, bool returns) {
  if (cluster_.lasting().find<kubeapi::Node>({}, node.meta.name) == nullptr) return;
  node.unschedulable = true;
  cluster_.put(node);
  if (!returns) cluster_.remove<kubeapi::Node>({}, node.meta.name);
  for (std::size_t i = 0; i < controllers_.size(); ++i) change(i).evictFrom(node.meta.name);
  cluster_.schedule();
  if (!returns) return;
  settle();
  node.unschedulable = false;
  cluster_.put(std::move(node));
  cluster_.schedule();
}

void Player::play(const Scenario::Step& step) {
  using enum Scenario::Step::Kind;
  switch (step.kind) {
    case kScale:
      change(step.workload).scale(static_cast<std::size_t>(step.replicas));
      break;
    case kUninstall:
      change(step.workload).uninstall();
      break;
    case kRollOut:
      change(step.workload).rollOut();
      break;
    case kRollOutAll:
      for (std::size_t i = 0; i < controllers_.size(); ++i) change(i).rollOut();
      break;
    case kGrow:
      change(step.workload).growByAQuarter();
      break;
    case kDrain:
    case kLoseNode:
      emptyNode(*scenario_.nodes[step.node].node, step.kind == kDrain);
      break;
    case kRestart:
      cluster_.startScheduler(objects());
      break;
    case kWait:
      wait(step.time);
      break;
    case kMeasure:
      return;
  }
  settle();
}

}  // namespace stowage::scenarios
