#include "scheduling/binding/binding_cycle.h"

#include <algorithm>
#include <utility>

#include "base/log.h"
#include "scheduling/extenders/extender_interest.h"
#include "scheduling/state/nominations.h"
#include "scheduling/state/requeue.h"

namespace stowage::scheduling {
namespace {

using base::SteadyTime;

constexpr base::Duration kBinderPause = std::chrono::milliseconds(20);
constexpr std::uint32_t kFailuresWithRoom = 5;

// Remembers where a plugin failed for a pod: other nodes are tried first.
void rememberFailure(QueuedPod& entry, const Symbol& node) {
  constexpr std::size_t kMaxNodes = 64;
  auto& nodes = entry.failed_nodes;
  // All other nodes have failed as well, or the pod would not have gone there again.
  if (std::find(nodes.begin(), nodes.end(), node) != nodes.end()) nodes.clear();
  if (nodes.size() == kMaxNodes) nodes.erase(nodes.begin());
  nodes.push_back(node);
}

// Text: framework.go RunReservePluginsReserve, RunPreBindPlugins.
std::string pluginError(std::string_view point, const BindingPlugin& plugin,
                        const std::string& error) {
  std::string text = "running ";
  text.append(point).append(" plugin \"").append(plugin.name()).append("\": ").append(error);
  return text;
}

}  // namespace

BindingCycle::BindingCycle(Context& context, StatusReporter& reporter, FailureHandler& failures,
                           const std::vector<BindingPluginFactory>& plugins,
                           base::MetricSink& metrics)
    : context_(context), reporter_(reporter), failures_(failures) {
  const BindingPluginEnvironment environment{
      *this,   context.cache,        context.clock,        context.ports.writer,
      metrics, context.ports.events, context.ports.reader, context.options.simulated};
  for (const BindingPluginFactory& make : plugins) {
    auto plugin = make(environment);
    plugins_.push_back({bitOf(pluginId(plugin->name())), std::move(plugin)});
  }
}

void BindingCycle::start(QueuedPod& entry, placement::NodeIndex node,
                         const AttemptRecord& attempt) {
  PendingBind& pending = assume(entry, node, attempt);
  if (reserve(pending, entry, node)) run(pending);
}

void BindingCycle::setState(PendingBind& pending, std::optional<State> state) {
  if (pending.counted) --counts_[static_cast<std::size_t>(pending.state)];
  pending.counted = state.has_value();
  if (!state) return;
  pending.state = *state;
  ++counts_[static_cast<std::size_t>(*state)];
}

// The pod counts on its node from now on, so that the next pod can be decided.
BindingCycle::PendingBind& BindingCycle::assume(const QueuedPod& entry, placement::NodeIndex node,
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
  PendingBind& kept = pending_[entry.pod->meta.uid];
  setState(kept, std::nullopt);  // of an earlier attempt, if one is left
  kept = std::move(pending);
  setState(kept, State::kReserving);
  return kept;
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
    pluginFailed(pending, "Reserve", *plugin, status.message());
    return false;
  }
  pending.next_plugin = 0;
  return true;
}

// The phases after Reserve. Returns when the pod has to wait, and is called again afterwards.
void BindingCycle::run(PendingBind& pending) {
  if (!pending.has_devices && pending.next_plugin == 0 && yields(pending)) return;
  setState(pending, State::kPreBinding);
  if (!preBind(pending) || (pending.has_devices && yields(pending))) return;
  bind(pending);
}

BindingPlugin* BindingCycle::nextPlugin(PendingBind& pending) {
  while (pending.next_plugin < plugins_.size()) {
    const Plugin& next = plugins_[pending.next_plugin++];
    if ((pending.enabled & next.bit) != 0) return next.plugin.get();
  }
  return nullptr;
}

// False: a plugin works for the pod, and calls finished().
bool BindingCycle::preBind(PendingBind& pending) {
  while (BindingPlugin* plugin = nextPlugin(pending)) {
    const PreBindWork work = plugin->preBindPreFlight(pending.request.pod.uid);
    if (work == PreBindWork::kNone) continue;
    const Symbol uid = pending.request.pod.uid;
    pending.waited_for_controller |= work == PreBindWork::kWaits;
    announce(pending, work == PreBindWork::kWaits);
    plugin->preBind(uid);  // finished() may be called within: `pending` may be erased now
    return false;
  }
  return true;
}

// Users and other schedulers see which node the pod waits for. Source: schedule_one.go
// (bindingCycle, NominatedNodeNameForExpectation).
void BindingCycle::announce(PendingBind& pending, bool in_status) {
  if (std::exchange(pending.announced, true)) return;
  endNomination(context_, pending.pod, pending.request.node);
  if (in_status && context_.features().nominated_node_name_for_expectation)
    reporter_.expects(pending.request);
}

void BindingCycle::bind(PendingBind& pending) {
  if (pending.announced && failsOnRecheck(pending)) return;
  if (pending.barrier != nullptr) {
    waitForGang(pending);
  } else if (pending.announced || pending.has_yielded) {
    // Before the call: if the binder throws, runTimers() tries again.
    setState(pending, State::kReadyToBind);
    if (!binderFull()) send(pending);
  } else if (!binderFull() && send(pending)) {
    endNomination(context_, pending.pod, pending.request.node);
  } else {
    putBack(pending);
  }
}

bool BindingCycle::send(PendingBind& pending) {
  if (!context_.ports.binder->bind(pending.request)) {
    full_until_ = context_.clock.now() + kBinderPause;
    return false;
  }
  setState(pending, State::kBinding);
  if (pending.repeated == 0) context_.vacancies.onPodPlaced(*pending.pod, pending.request.node);
  return true;
}

void BindingCycle::sendReady() {
  const SteadyTime now = context_.clock.now();
  for (auto& [uid, pending] : pending_) {
    if (pending.state != State::kReadyToBind || pending.send_at > now) continue;
    if (!send(pending)) return;  // it sets the pause after which this is tried again
  }
}

// The Binder is full. The pod returns to the active queue, and the attempt does not count.
void BindingCycle::putBack(const PendingBind& pending) {
  const Symbol uid = pending.request.pod.uid;
  unreserve(pending);
  take(pending_.find(uid));
  context_.cache.remove(uid);
  if (QueuedPod* entry = context_.queue.find(uid)) context_.queue.putBack(*entry);
}

void BindingCycle::finished(const Symbol& pod, const BindingPlugin& plugin,
                            const std::string& error) {
  const auto found = pending_.find(pod);
  if (found == pending_.end()) return;
  PendingBind& pending = found->second;
  if (pending.state != State::kPreBinding || pending.next_plugin == 0 ||
      plugins_[pending.next_plugin - 1].plugin.get() != &plugin) {
    return;
  }
  if (error.empty()) {
    run(pending);
    return;
  }
  pluginFailed(pending, "PreBind", plugin, error);
}

// The cluster has not changed: without the memory of the node, the pod would go there again.
void BindingCycle::pluginFailed(const PendingBind& pending, std::string_view point,
                                const BindingPlugin& plugin, const std::string& error) {
  const Symbol& uid = pending.request.pod.uid;
  if (QueuedPod* entry = context_.queue.find(uid)) rememberFailure(*entry, pending.request.node);
  fail(uid, pluginError(point, plugin, error));
}

bool BindingCycle::reject(const Symbol& pod, const BindingPlugin& plugin,
                          const std::string& error) {
  const auto found = pending_.find(pod);
  if (found == pending_.end() || wasSent(found->second.state)) return false;
  pluginFailed(found->second, "PreBind", plugin, error);
  return true;
}

void BindingCycle::postFilter(const kubeapi::Pod& pod, bool frees) {
  for (const Plugin& each : plugins_) each.plugin->postFilter(pod, frees);
}

void BindingCycle::requeue(const ClusterEvent& event) { requeuePods(context_, event); }

void BindingCycle::abandon(const Symbol& uid) {
  const auto found = pending_.find(uid);
  if (found != pending_.end()) {
    if (wasSent(found->second.state)) return;
    const PendingBind pending = take(found);
    unreserve(pending);
    leaveGang(pending, "internal error");
  }
  const CachedPod* pod = context_.cache.find(uid);
  if (pod != nullptr && pod->assumed) release(uid);
}

bool BindingCycle::cancel(const Symbol& uid, const std::string& why) {
  const auto found = pending_.find(uid);
  if (found == pending_.end()) return false;
  const PendingBind& pending = found->second;
  const bool withdrawn =
      pending.state == State::kBinding && context_.ports.binder->cancel(pending.request.pod);
  if (wasSent(pending.state) && !withdrawn) return false;
  fail(uid, why, Report::kNone);
  return true;
}

void BindingCycle::extendersChanged() {
  for (auto& [uid, pending] : pending_) {
    if (wasSent(pending.state)) continue;
    pending.request.extender = binderAmong(context_.options.extenders, *pending.pod);
  }
}

// Removes the pod from the pending ones. The result keeps its last state.
BindingCycle::PendingBind BindingCycle::take(Pending::iterator found) {
  PendingBind pending = std::move(found->second);
  pending_.erase(found);
  delays_.forget(pending.request.pod.uid);
  setState(pending, std::nullopt);
  return pending;
}

void BindingCycle::unreserve(const PendingBind& pending, Unreserve why) {
  for (auto each = plugins_.rbegin(); each != plugins_.rend(); ++each) {
    if ((pending.enabled & each->bit) != 0) each->plugin->unreserve(pending.request.pod.uid, why);
  }
}

// Frees what an assumed pod holds, and requeues the pods that may use it.
void BindingCycle::release(const Symbol& uid) {
  const ClusterCache::Left left = context_.cache.remove(uid);
  if (!left.found) return;
  requeueAfterPodLeft(context_, left.node, *left.pod, left.ports, "AssignedPodDelete");
}

void BindingCycle::fail(const Symbol& pod, const std::string& message, Report report) {
  const PendingBind pending = take(pending_.find(pod));
  const Symbol& uid = pending.request.pod.uid;  // `pod` may be part of what was erased
  QueuedPod* entry = context_.queue.find(uid);
  // The binds of the other members cannot be undone, so this one keeps its room.
  const bool keeps_room = entry != nullptr && pending.barrier != nullptr &&
                          pending.barrier->state == GangBarrier::State::kOpen &&
                          report == Report::kEvent && entry->consecutive_errors < kFailuresWithRoom;
  unreserve(pending,
            keeps_room && wasSent(pending.state) ? Unreserve::kKeepsRoom : Unreserve::kFailed);
  release(uid);
  leaveGang(pending, message);
  if (entry == nullptr) {
    attemptEnded(context_, pending.request.pod, pending.attempt, AttemptResult::kError, message);
    return;
  }
  base::log().info("bind failed", {{"pod", kubeapi::objectKey(entry->pod->meta)},
                                   {"node", pending.request.node.view()},
                                   {"error", message}});
  const bool deleted = entry->pod->meta.deletion_time.has_value();
  Failure failure;
  failure.message = message;
  failure.silent = report == Report::kNone || deleted;
  failure.nomination = Failure::Nomination::kKeep;
  if (!deleted && !keeps_room && pending.announced) {
    failure.nomination = Failure::Nomination::kRetract;
  } else if (!deleted && pending.state == State::kReserving) {
    failure.nomination = Failure::Nomination::kEnd;  // upstream: clearNominatedNode
  }
  failures_.handle(*entry, pending.attempt, failure);
  if (pending.barrier == nullptr || deleted) return;
  nominate(context_, entry->pod, keeps_room ? pending.request.node : Symbol());
  if (!keeps_room && !entry->pod->status.nominated_node.empty())
    reporter_.clearNomination(*entry->pod);
}

// Text: schedule_one.go bindingCycle and framework.go RunBindPlugins. The error of an extender
// stands alone.
void BindingCycle::failBind(const Symbol& uid, const std::string& message, Report report) {
  const bool by_extender = pending_.at(uid).request.extender.has_value();
  const char* const by_us = "binding rejected: running Bind plugin \"DefaultBinder\": ";
  fail(uid, (by_extender ? "" : by_us) + message, report);
}

// The pod is on a node, or deleted. `bound`: it is on the node that was decided.
void BindingCycle::complete(const Symbol& pod, bool bound) {
  const PendingBind pending = take(pending_.find(pod));
  if (!bound || waitsForPlugin(pending.state)) {
    unreserve(pending);
  } else {
    for (const Plugin& each : plugins_) {
      if ((pending.enabled & each.bit) != 0) each.plugin->postBind(pending.request.pod.uid);
    }
  }
  if (bound) reportBound(pending);
  leaveGang(pending, "it was deleted, or bound by another client");
}

void BindingCycle::written(const ObjectWriteAnswer& answer) {
  for (const Plugin& each : plugins_) {
    if (each.plugin->name() == answer.write.plugin.view()) each.plugin->written(answer);
  }
}

void BindingCycle::onOtherPod(const kubeapi::PodPtr& pod, bool waits) {
  for (const Plugin& each : plugins_) each.plugin->onOtherPod(pod, waits);
  if (!waits) delays_.onPodSettled(*pod);
}

void BindingCycle::onChange(const ResourceChange& change) {
  for (const Plugin& each : plugins_) each.plugin->onChange(change);
  const auto* node = std::get_if<NodeChange>(&change);
  if (node != nullptr && node->after == nullptr) failMembersOn(node->before->meta.name);
}

}  // namespace stowage::scheduling
