#include "explain/sandbox.h"

#include <algorithm>
#include <utility>

namespace stowage::explain {
namespace {

using kubeapi::ObjectChange;
using scheduling::ResourceChange;

ResourceChange reversed(const ResourceChange& change) {
  return std::visit(
      [](const auto& of) {
        auto back = of;
        std::swap(back.before, back.after);
        return ResourceChange(std::move(back));
      },
      change);
}

// If the change deletes a pod of the target node, removes that pod from the node's facts.
void removeDeletedPod(const ResourceChange& change, NodeFacts& target) {
  const auto* pod = std::get_if<ObjectChange<kubeapi::Pod>>(&change);
  if (pod == nullptr || pod->after != nullptr) return;
  std::vector<kubeapi::PodPtr> rest = target.pods;
  if (std::erase(rest, pod->before) == 0) return;
  NodeFacts now = factsOf(target.node, std::move(rest), target.features);
  now.nominated_pods = std::move(target.nominated_pods);
  target = std::move(now);
}

// If both change the same node in sequence, merges `next` into `last` and returns true.
bool mergeNodeChanges(ResourceChange& last, const ResourceChange& next) {
  auto* before = std::get_if<ObjectChange<kubeapi::Node>>(&last);
  const auto* after = std::get_if<ObjectChange<kubeapi::Node>>(&next);
  if (before == nullptr || after == nullptr || before->after != after->before) return false;
  before->after = after->after;
  return true;
}

}  // namespace

Sandbox::Sandbox(simulation::VirtualCluster& cluster, kubeapi::PodPtr pod, NodeFacts target)
    : cluster_(cluster), original_(pod), pod_(std::move(pod)), target_(std::move(target)) {}

void Sandbox::send(const ResourceChange& change) {
  std::visit([&](const auto& of) { cluster_.apply(of); }, change);
}

void Sandbox::apply(const Remedy& remedy) {
  Applied& step = steps_.emplace_back(Applied{pod_, target_, remedy.objects});
  if (remedy.pod) {
    auto changed = std::make_shared<kubeapi::Pod>(*pod_);
    remedy.pod(*changed);
    pod_ = std::move(changed);
  }
  if (remedy.node) {
    auto changed = std::make_shared<kubeapi::Node>(*target_.node);
    remedy.node(*changed);
    step.changes.emplace_back(ObjectChange<kubeapi::Node>{target_.node, changed});
    target_.node = std::move(changed);
  }
  for (const ResourceChange& change : step.changes) {
    send(change);
    removeDeletedPod(change, target_);
  }
}

void Sandbox::undo(std::size_t count) {
  for (; count > 0; --count) {
    Applied& last = steps_.back();
    for (auto change = last.changes.rbegin(); change != last.changes.rend(); ++change)
      send(reversed(*change));
    pod_ = std::move(last.pod);
    target_ = std::move(last.target);
    steps_.pop_back();
  }
}

scheduling::PodInspection Sandbox::inspect() const {
  // Turn preemption off, because the search for victims would take longer than everything else.
  auto non_preempting = std::make_shared<kubeapi::Pod>(*pod_);
  non_preempting->spec.preempt_never = true;
  return cluster_.inspect(non_preempting, target_.node->meta.name);
}

std::vector<ResourceChange> Sandbox::changes() const {
  std::vector<ResourceChange> all;
  for (const Applied& step : steps_) {
    for (const ResourceChange& change : step.changes) {
      if (all.empty() || !mergeNodeChanges(all.back(), change)) all.push_back(change);
    }
  }
  if (pod_ != original_) all.emplace_back(ObjectChange<kubeapi::Pod>{original_, pod_});
  return all;
}

}  // namespace stowage::explain
