#include "scheduling/binding/binding_cycle.h"

#include <algorithm>
#include <utility>

#include "scheduling/binding/node_recheck.h"
#include "scheduling/extenders/extender_interest.h"
#include "scheduling/state/nominations.h"
#include "scheduling/state/requeue.h"

namespace stowage::scheduling {

BindingCycle::BindingCycle(Context& context, StatusReporter& reporter, FailureHandler& failures,
                           const std::vector<BindingPluginFactory>& plugins,
                           base::MetricSink& metrics)
    : context_(context), reporter_(reporter), binds_(context, reporter, failures) {
  const BindingPluginEnvironment environment{
      *this,   context.cache,        context.clock,        context.ports.writer,
      metrics, context.ports.events, context.ports.reader, context.options.simulated};
  for (const BindingPluginFactory& make : plugins) {
    binds_.addPlugin(make(environment));
  }
}

void BindingCycle::start(QueuedPod& entry, placement::NodeIndex node,
                         const AttemptRecord& attempt) {
  PendingBind& pending = assume(entry, node, attempt);
  if (reserve(pending, entry, node)) run(pending);
}

// All members are assumed, then reserved, and then run PreBind concurrently.
std::shared_ptr<GangBarrier> BindingCycle::startGang(std::span<const Placement> members,
                                                     std::size_t needed) {
  auto barrier = std::make_shared<GangBarrier>(needed);
  for (const Placement& member : members) {
    PendingBind& pending = assume(member.entry, member.node, member.attempt);
    pending.barrier = barrier;
    barrier->addMember(pending.request.pod.uid);
    endNomination(context_, pending.pod, pending.request.node);
  }
  for (const Placement& member : members) {
    if (PendingBind* pending = binds_.memberOf(*barrier, member.entry.pod->meta.uid))
      reserve(*pending, member.entry, member.node);
  }
  for (const Symbol& uid : barrier->members()) {
    if (PendingBind* pending = binds_.memberOf(*barrier, uid)) run(*pending);
  }
  return barrier;
}

// Counts the pod on its node in the cache, so that the next pod can be scheduled at once.
PendingBind& BindingCycle::assume(const QueuedPod& entry, placement::NodeIndex node,
                                  const AttemptRecord& attempt) {
  ProfileRunner& profile = *context_.profiles[entry.profile];
  context_.cache.assume(entry.pod, node, profile.shapes().at(entry.shape).requests);
  PendingBind pending;
  pending.pod = entry.pod;
  pending.request = {refOf(*entry.pod), context_.cache.nodeAt(node).name,
                     binderAmong(context_.options.extenders, *entry.pod)};
  pending.attempt = attempt;
  pending.attempt.node = pending.request.node;
  pending.attempt.bind_started = context_.clock.now();
  pending.enabled = profile.plugins().enabled;
  pending.is_preemptor =
      !context_.nominator.empty() && !context_.nominator.nodeOf(entry.pod->meta.uid).empty();
  pending.has_devices = static_cast<bool>(profile.shapes().at(entry.shape).spec.devices);
  pending.moved_by_flush = entry.moved_by_flush;
  pending.first_attempt = entry.first_attempt.value_or(attempt.started);
  return binds_.add(entry.pod->meta.uid, std::move(pending));
}

bool BindingCycle::reserve(PendingBind& pending, const QueuedPod& entry,
                           placement::NodeIndex node) {
  ProfileRunner& profile = *context_.profiles[entry.profile];
  const NodeView view = context_.cache.view(context_.cache.nodeAt(node));
  const PodOnNode reserved{pending.request.pod, profile.shapes().at(entry.shape), view,
                           profile.profile()};
  while (BindingPlugin* plugin = nextPlugin(pending)) {
    const base::Status status = plugin->reserve(reserved);
    if (status.ok()) continue;
    binds_.pluginFailed(pending, "Reserve", *plugin, status.message());
    return false;
  }
  pending.next_plugin = 0;
  return true;
}

// Runs the phases after Reserve. Returns when the pod has to wait, and is called again afterwards.
void BindingCycle::run(PendingBind& pending) {
  if (!pending.has_devices && pending.next_plugin == 0 && yields(pending)) return;
  binds_.setState(pending, BindState::kPreBinding);
  if (!preBind(pending) || (pending.has_devices && yields(pending))) return;
  bind(pending);
}

BindingPlugin* BindingCycle::nextPlugin(PendingBind& pending) {
  while (pending.next_plugin < binds_.plugins().size()) {
    const PendingBinds::Plugin& next = binds_.plugins()[pending.next_plugin++];
    if ((pending.enabled & next.bit) != 0) return next.plugin.get();
  }
  return nullptr;
}

bool BindingCycle::yields(PendingBind& pending) {
  if (context_.others.empty() || context_.options.simulated) return false;
  const QueuedPod* entry = context_.queue.find(pending.request.pod.uid);
  if (entry == nullptr ||
      !binds_.delays().mustWait(*entry, *pending.attempt.bind_started, pending.is_preemptor))
    return false;
  binds_.setState(pending, BindState::kYielding);
  if (!std::exchange(pending.has_yielded, true)) context_.metrics.bindDelayed();
  // The pod is assumed, so its nomination would count a second time.
  endNomination(context_, pending.pod, pending.request.node);
  return true;
}

void BindingCycle::endYield(const Symbol& uid) {
  PendingBind* found = binds_.find(uid);
  if (found == nullptr) return;  // another member of its gang has lost its node
  if (keepsNodeAfterYield(context_, binds_, reporter_, uid)) run(*found);
}

// Returns false if a plugin has started work for the pod. That plugin calls finished() when done.
bool BindingCycle::preBind(PendingBind& pending) {
  while (BindingPlugin* plugin = nextPlugin(pending)) {
    const PreBindWork work = plugin->preBindPreFlight(pending.request.pod.uid);
    if (work == PreBindWork::kNone) continue;
    const Symbol uid = pending.request.pod.uid;
    pending.waited_for_controller |= work == PreBindWork::kWaits;
    announce(pending, work == PreBindWork::kWaits);
    plugin->preBind(uid);  // This may call finished(), which may erase `pending`.
    return false;
  }
  return true;
}

// Ends the nomination of a pod that starts to wait in PreBind. With `in_status`, it shows users and
// other schedulers which node the pod waits for. Source: kube-scheduler schedule_one.go
// (bindingCycle, NominatedNodeNameForExpectation).
void BindingCycle::announce(PendingBind& pending, bool in_status) {
  if (std::exchange(pending.announced, true)) return;
  endNomination(context_, pending.pod, pending.request.node);
  if (in_status && context_.features().nominated_node_name_for_expectation)
    reporter_.expects(pending.request);
}

void BindingCycle::bind(PendingBind& pending) {
  if (pending.announced && failsOnRecheck(context_, binds_, pending)) return;
  if (pending.barrier != nullptr) {
    waitForGang(pending);
  } else if (pending.announced || pending.has_yielded) {
    // The state is set first, so that runTimers() tries again if the Binder throws.
    binds_.setState(pending, BindState::kReadyToBind);
    if (!binderFull()) sender_.send(pending);
  } else if (!binderFull() && sender_.send(pending)) {
    endNomination(context_, pending.pod, pending.request.node);
  } else {
    binds_.putBack(pending);
  }
}

void BindingCycle::waitForGang(PendingBind& pending) {
  const std::shared_ptr<GangBarrier> kept = pending.barrier;  // `pending` may fail below
  GangBarrier& barrier = *kept;
  binds_.setState(pending, BindState::kWaitingForGang);
  if (barrier.isOpen()) {
    sender_.enqueueGangMember(pending);
  } else if (barrier.arrive()) {
    for (const Symbol& uid : barrier.members()) {
      const PendingBind* member = binds_.memberOf(barrier, uid);
      if (member != nullptr && member->state == BindState::kWaitingForGang)
        failsOnRecheck(context_, binds_, *member);
    }
    if (!barrier.tryOpen()) return;
    for (const Symbol& uid : barrier.members()) {
      PendingBind* member = binds_.memberOf(barrier, uid);
      if (member != nullptr && member->state == BindState::kWaitingForGang)
        sender_.enqueueGangMember(*member);
    }
  }
  sendGangs();
}

void BindingCycle::finished(const Symbol& pod, const BindingPlugin& plugin,
                            const std::string& error) {
  PendingBind* found = binds_.find(pod);
  if (found == nullptr) return;
  PendingBind& pending = *found;
  if (pending.state != BindState::kPreBinding || pending.next_plugin == 0 ||
      binds_.plugins()[pending.next_plugin - 1].plugin.get() != &plugin) {
    return;
  }
  if (error.empty()) {
    run(pending);
    return;
  }
  binds_.pluginFailed(pending, "PreBind", plugin, error);
}

bool BindingCycle::reject(const Symbol& pod, const BindingPlugin& plugin,
                          const std::string& error) {
  PendingBind* found = binds_.find(pod);
  if (found == nullptr || found->state == BindState::kSent) return false;
  binds_.pluginFailed(*found, "PreBind", plugin, error);
  return true;
}

void BindingCycle::postFilter(const kubeapi::Pod& pod, bool frees) {
  for (const auto& each : binds_.plugins()) each.plugin->postFilter(pod, frees);
}

void BindingCycle::requeue(const ClusterEvent& event) { requeuePods(context_, event); }

bool BindingCycle::cancel(const Symbol& uid, const std::string& why) {
  PendingBind* found = binds_.find(uid);
  if (found == nullptr) return false;
  const PendingBind& pending = *found;
  const bool withdrawn = pending.isIn(BindConfirmation::State::kAwaitingAnswer) &&
                         context_.ports.binder->cancel(pending.request.pod);
  if (pending.state == BindState::kSent && !withdrawn) return false;
  binds_.fail(uid, why, FailureReport::kNone);
  return true;
}

void BindingCycle::extendersChanged() {
  for (auto& [uid, pending] : binds_) {
    if (pending.state == BindState::kSent) continue;
    pending.request.extender = binderAmong(context_.options.extenders, *pending.pod);
  }
}

void BindingCycle::podRead(const PodRef& ref, const std::optional<kubeapi::PodPtr>& pod) {
  for (const auto& each : binds_.plugins()) each.plugin->podRead(ref, pod);
  sender_.podRead(ref, pod);
}

void BindingCycle::onPodDelete(const Symbol& uid) {
  if (binds_.contains(uid)) binds_.complete(uid, false);
}

void BindingCycle::written(const ObjectWriteAnswer& answer) {
  for (const auto& each : binds_.plugins()) {
    if (each.plugin->name() == answer.write.plugin.view()) each.plugin->written(answer);
  }
}

void BindingCycle::onOtherPod(const kubeapi::PodPtr& pod, bool waits) {
  for (const auto& each : binds_.plugins()) each.plugin->onOtherPod(pod, waits);
  if (!waits) binds_.delays().onPodSettled(*pod);
}

void BindingCycle::onChange(const ResourceChange& change) {
  for (const auto& each : binds_.plugins()) each.plugin->onChange(change);
  const auto* node = std::get_if<NodeChange>(&change);
  if (node != nullptr && node->after == nullptr) binds_.failMembersOn(node->before->meta.name);
}

void BindingCycle::makeWayFor(const kubeapi::Pod& daemon) {
  for (const Symbol& uid : binds_.delays().inTheWayOf(daemon)) {
    if (binds_.contains(uid)) binds_.decideAgain(uid, {}, kShortWait);
  }
}

void BindingCycle::separateReplicas(const kubeapi::Node& opened) {
  separateWaitingReplicas(context_, binds_, opened);
}

void BindingCycle::runTimers() {
  for (const auto& each : binds_.plugins()) each.plugin->runTimers();
  for (const Symbol& uid : binds_.delays().due()) endYield(uid);
  sender_.runTimers();
}

base::SteadyTime BindingCycle::nextTimer() const {
  base::SteadyTime next = std::min(binds_.delays().nextTimer(), sender_.nextTimer());
  for (const auto& each : binds_.plugins()) next = std::min(next, each.plugin->nextTimer());
  return next;
}

}  // namespace stowage::scheduling
