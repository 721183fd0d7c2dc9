#include "scheduling/plugins/volume_binding/volume_binder.h"

#include <algorithm>
#include <type_traits>
#include <utility>

#include "kubeapi/kept_annotations.h"
#include "scheduling/plugins/volume_binding/volume_binding.h"

namespace stowage::scheduling {
namespace {

using base::SteadyTime;

constexpr base::Duration kWriterPause = std::chrono::milliseconds(20);

kubeapi::ClaimReference referenceTo(const kubeapi::PersistentVolumeClaim& claim) {
  return {claim.meta.ns, claim.meta.name, claim.meta.uid};
}

// Returns whether the volume's claimRef names this claim. The reference may still lack the UID.
bool isFor(const kubeapi::PersistentVolume& volume, const kubeapi::ClaimReference& claim) {
  return volume.claim && volume.claim->ns == claim.ns && volume.claim->name == claim.name &&
         (volume.claim->uid.empty() || volume.claim->uid == claim.uid);
}

}  // namespace

void VolumeBinder::addBinding(PendingVolumes& pending, const VolumePlan::Binding& binding) {
  static const Symbol by_controller(kubeapi::kBoundByController);
  const kubeapi::PersistentVolume& volume = *binding.volume;
  const kubeapi::ClaimReference claim = referenceTo(*binding.claim);
  Step step;
  step.write.name = volume.meta.name;
  step.write.resource_version = volume.meta.resource_version;
  // If an administrator pre-bound the volume, do not annotate it as bound by the controller.
  const bool mark = !isFor(volume, claim) && volume.meta.annotations.find(by_controller) == nullptr;
  step.write.change = ClaimVolume{claim, binding.claim->meta.resource_version, mark};
  step.done = volume.claim == claim;
  if (!step.done) storage_.assumeClaimed(volume.meta.name, claim, pending.pod.uid);
  pending.steps.push_back(std::move(step));
  pending.targets.push_back(
      {keyOf(*binding.claim), volume.meta.name, volume.meta.resource_version});
}

void VolumeBinder::addProvision(PendingVolumes& pending, const VolumePlan::Provision& provision) {
  static const Symbol selected(kubeapi::kSelectedNode);
  const kubeapi::PersistentVolumeClaim& claim = *provision.claim;
  Step step;
  step.write.ns = claim.meta.ns;
  step.write.name = claim.meta.name;
  step.write.resource_version = claim.meta.resource_version;
  step.write.change = SelectNode{pending.node};
  const Symbol* chosen = claim.meta.annotations.find(selected);
  step.done = provision.by_another || (chosen != nullptr && *chosen == pending.node);
  if (!step.done) {
    storage_.assumeSelected(keyOf(claim), pending.node, pending.pod.uid);
  }
  pending.steps.push_back(std::move(step));
  pending.targets.push_back({keyOf(claim), {}, claim.meta.resource_version, provision.by_another});
}

VolumeBinder::VolumeBinder(const BindingPluginEnvironment& environment)
    : environment_(environment),
      storage_(environment.cache.storage()),
      failures_(environment.metrics.counter("scheduler_volume_scheduling_stage_error_total",
                                            "Pods whose volumes could not be bound after their "
                                            "node had been chosen; operation is always bind.",
                                            {{"operation", "bind"}})) {}

// Marks the volumes as taken in the cache, so that no other pod gets them.
base::Status VolumeBinder::reserve(const PodOnNode& pod) {
  const VolumePlan plan = planVolumes(environment_.cache, pod.shape, pod.node);
  if (!plan.fits) return {base::Code::kUnavailable, "the volumes no longer fit the node"};
  if (plan.empty()) return {};
  const Symbol& uid = pod.pod.uid;
  forget(uid);
  PendingVolumes& pending = pending_[uid];
  pending.pod = pod.pod;
  pending.node = pod.node.info.name;
  pending.number = ++last_number_;
  pending.timeout = pod.profile.args.get<VolumeBindingArgs>().bindTimeout();
  for (const VolumePlan::Binding& binding : plan.bindings) addBinding(pending, binding);
  for (const auto& provision : plan.provisions) addProvision(pending, provision);
  for (const BindTarget& target : pending.targets) by_claim_[target.claim].push_back(uid);
  return {};
}

void VolumeBinder::preBind(const Symbol& pod) {
  const auto found = pending_.find(pod);
  if (found == pending_.end()) return;
  found->second.state = State::kWriting;
  writeNext(found->second);
}

void VolumeBinder::setDue(PendingVolumes& pending, SteadyTime due) {
  pending.due = due;
  next_due_ = std::min(next_due_, due);
}

void VolumeBinder::writeNext(PendingVolumes& pending) {
  while (pending.next < pending.steps.size() && pending.steps[pending.next].done) ++pending.next;
  if (pending.next == pending.steps.size()) {
    pending.state = State::kWaiting;
    setDue(pending, environment_.clock.now() + pending.timeout);
    checkProgress(pending);
    return;
  }
  setDue(pending, SteadyTime::max());
  ObjectWrite& write = pending.steps[pending.next].write;
  write.plugin = name();
  write.pod = pending.pod;
  write.number = pending.number;
  if (environment_.writer == nullptr) {
    finish(pending.pod.uid, "nothing here writes volumes");
  } else if (!environment_.writer->write(write)) {
    setDue(pending, environment_.clock.now() + kWriterPause);
  }
}

void VolumeBinder::written(const ObjectWriteAnswer& answer) {
  const auto found = pending_.find(answer.write.pod.uid);
  if (found == pending_.end() || found->second.number != answer.write.number) return;
  PendingVolumes& pending = found->second;
  if (pending.state == State::kWaiting || pending.next >= pending.steps.size()) return;
  if (!answer.error.empty()) {
    finish(pending.pod.uid, answer.error);
    return;
  }
  pending.steps[pending.next].done = true;
  pending.targets[pending.next].version = answer.resource_version;
  writeNext(pending);
}

void VolumeBinder::checkProgress(const PendingVolumes& pending) {
  if (pending.state != State::kWaiting) return;
  const placement::NodeIndex index = environment_.cache.state().findNode(pending.node);
  BindProgress progress;
  if (index == placement::kNoNode) {
    const std::string name = "\"" + pending.node.str() + "\"";
    progress = {BindProgress::State::kFailed,
                "failed to get node " + name + ": node " + name + " not found"};
  } else {
    const StorageState& storage = storage_;
    const auto csi = storage.csiNode(pending.node);
    const auto& labels = environment_.cache.nodeAt(index).node->meta.labels;
    progress = bindProgress(storage, pending.targets, {pending.node, labels, csi.get()});
  }
  if (progress.state == BindProgress::State::kBound) {
    finish(pending.pod.uid, {});
  } else if (progress.state == BindProgress::State::kFailed) {
    finish(pending.pod.uid, "binding volumes: " + progress.why);
  }
}

void VolumeBinder::checkClaim(const ClaimKey& claim) {
  const auto found = by_claim_.find(claim);
  if (found == by_claim_.end()) return;
  // A copy: a check may end a binding, which changes the list.
  const std::vector<Symbol> pods = found->second;
  for (const Symbol& pod : pods) {
    const auto pending = pending_.find(pod);
    if (pending != pending_.end()) checkProgress(pending->second);
  }
}

void VolumeBinder::onChange(const ResourceChange& change) {
  if (pending_.empty()) return;
  if (const auto* node = std::get_if<NodeChange>(&change)) {
    checkNode(node->latest()->meta.name);
  } else if (const auto* claim =
                 std::get_if<ObjectChange<kubeapi::PersistentVolumeClaim>>(&change)) {
    const auto& known = claim->after != nullptr ? claim->after : claim->before;
    if (known != nullptr) checkClaim(keyOf(*known));
  } else if (const auto* volume = std::get_if<ObjectChange<kubeapi::PersistentVolume>>(&change)) {
    for (const auto& object : {volume->before, volume->after}) {
      if (object != nullptr && object->claim) checkClaim({object->claim->ns, object->claim->name});
    }
  }
}

void VolumeBinder::checkNode(const Symbol& node) {
  std::vector<Symbol> pods;
  for (const auto& [uid, pending] : pending_) {
    if (pending.node == node && pending.state == State::kWaiting) pods.push_back(uid);
  }
  for (const Symbol& pod : pods) {
    const auto pending = pending_.find(pod);
    if (pending != pending_.end()) checkProgress(pending->second);
  }
}

void VolumeBinder::runTimers() {
  const SteadyTime now = environment_.clock.now();
  if (now < next_due_) return;
  next_due_ = SteadyTime::max();
  std::vector<Symbol> due;
  for (const auto& [uid, pending] : pending_) {
    if (pending.due <= now) {
      due.push_back(uid);
    } else {
      next_due_ = std::min(next_due_, pending.due);
    }
  }
  for (const Symbol& pod : due) {
    const auto found = pending_.find(pod);
    if (found == pending_.end()) continue;
    if (found->second.state == State::kWaiting) {
      finish(pod, "binding volumes: context deadline exceeded");
    } else {
      writeNext(found->second);
    }
  }
}

// Releases the cache's reservations for steps that were not written, and returns whether there were
// any. Written steps have taken effect, so they stay reserved until the watch shows them.
bool VolumeBinder::revert(const PendingVolumes& pending) {
  bool any = false;
  StorageState& storage = storage_;
  for (std::size_t i = 0; i < pending.steps.size(); ++i) {
    if (pending.steps[i].done) continue;
    any = true;
    if (pending.targets[i].volume.empty()) {
      storage.revertClaim(pending.targets[i].claim, pending.pod.uid);
    } else {
      storage.revertVolume(pending.targets[i].volume, pending.pod.uid);
    }
  }
  return any;
}

void VolumeBinder::forget(const Symbol& pod) {
  const auto found = pending_.find(pod);
  if (found == pending_.end()) return;
  for (const BindTarget& target : found->second.targets) {
    const auto list = by_claim_.find(target.claim);
    if (list == by_claim_.end()) continue;
    std::erase(list->second, pod);
    if (list->second.empty()) by_claim_.erase(list);
  }
  const bool reverted = revert(found->second);
  pending_.erase(found);
  if (!reverted) return;
  // Other pods may have waited for these volumes, and no watch shows that they are free again.
  ClusterEvent event;
  event.resource = EventResource::kPersistentVolume;
  event.actions = ActionType::kUpdate;
  event.label = "PersistentVolumeUpdate";
  environment_.handle.requeue(event);
}

void VolumeBinder::finish(const Symbol& pod, const std::string& error) {
  const Symbol uid(pod.view());  // `pod` may be part of what is erased
  forget(uid);
  if (!error.empty()) failures_.increment();
  environment_.handle.finished(uid, *this, error);
}

std::unique_ptr<BindingPlugin> makeVolumeBinder(const BindingPluginEnvironment& environment) {
  return std::make_unique<VolumeBinder>(environment);
}

}  // namespace stowage::scheduling
