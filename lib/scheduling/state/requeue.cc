#include "scheduling/state/requeue.h"

#include <algorithm>
#include <limits>
#include <map>
#include <tuple>
#include <unordered_map>

#include "scheduling/cache/peers/replica_labels.h"
#include "scheduling/plugins/default_preemption/default_preemption.h"

namespace stowage::scheduling {
namespace {

// Returns true if a pod has left a node or lowered its requests.
bool freesResources(const ClusterEvent& event) {
  return event.is(EventResource::kAssignedPod,
                  ActionType::kDelete | ActionType::kUpdatePodScaleDown);
}

// Returns true for events that only inter-pod filters read. These are changes of namespaces, and
// the very frequent changes of assigned pods that free no resources.
bool concernsInterPodFiltersOnly(const ClusterEvent& event) {
  return event.resource == EventResource::kNamespace ||
         (event.resource == EventResource::kAssignedPod && !freesResources(event));
}

// Decides whether freed resources make preemption worth another try. A waiting pod that still does
// not fit the node may now fit if the pods of lower priority are evicted.
class PreemptionHint {
 public:
  PreemptionHint(const Context& context, const ClusterEvent& event)
      : context_(context),
        event_(event),
        matters_(freesResources(event) && event.node != nullptr &&
                 context.ports.evictor != nullptr) {}

  bool mayHelp(const QueuedPod& entry) {
    static const PluginSet fit = bitOf(pluginId("NodeResourcesFit"));
    const std::int32_t priority = entry.pod->spec.priority;
    if (!matters_ || (entry.unschedulable_plugins & fit) == 0 || entry.pod->spec.preempt_never)
      return false;
    // If the pod that left had a lower priority, it could already have been preempted, so nothing
    // has changed.
    if (event_.pod_before != nullptr && event_.pod_before->spec.priority < priority) return false;
    const auto [known, is_new] = known_.try_emplace({entry.profile, entry.shape, priority}, false);
    if (is_new) known->second = fitsWithoutLowerPriorities(entry, priority);
    return known->second;
  }

 private:
  bool fitsWithoutLowerPriorities(const QueuedPod& entry, std::int32_t priority) const {
    const NodeInfo& node = event_.node->info;
    ProfileRunner& profile = *context_.profiles[entry.profile];
    const Shape& shape = profile.shapes().at(entry.shape);
    const ResolvedRequests& requests = *shape.fit_requests;
    if (!preemptionOf(profile.profile()).enabled || !node.priorities.anyBelow(priority) ||
        !requests.absent().empty())
      return false;
    const auto& wanted = requests.amounts().amounts;
    return std::all_of(wanted.begin(), wanted.end(), [&](const placement::Amount& amount) {
      return shape.isServedByClaim(amount.resource, *event_.node) ||
             amount.value <= freeWithoutLowerPriorities(node, amount.resource, priority);
    });
  }

  std::int64_t freeWithoutLowerPriorities(const NodeInfo& node, placement::ResourceId resource,
                                          std::int32_t priority) const {
    std::int64_t free = event_.node->state.free(resource, node.index);
    for (const CachedPod* pod : node.pods) {
      if (pod->priority >= priority) continue;
      for (const placement::Amount& held : pod->requests->amounts().amounts) {
        if (held.resource == resource && __builtin_add_overflow(free, held.value, &free))
          return std::numeric_limits<std::int64_t>::max();
      }
    }
    return free;
  }

  const Context& context_;
  const ClusterEvent& event_;
  const bool matters_;
  std::map<std::tuple<std::uint32_t, ShapeId, std::int32_t>, bool> known_;
};

// The queueing hints of the filters that rejected waiting pods. Node-local filters are asked once
// per shape, inter-pod filters once per pod signature: all replicas of a controller share an
// answer.
class QueueingHints {
 public:
  QueueingHints(const Context& context, const ClusterEvent& event)
      : context_(context),
        event_(event),
        observer_(context.metrics.framework().hintObserver()),
        names_replicas_(event.pod_before != nullptr &&
                        namesReplicas(event.pod_before->spec.affinity.pod_anti_affinity.required)),
        by_shape_(context.profiles.size()) {}

  // Whether a filter that rejected the pod says that it may fit now.
  bool mayHelp(const QueuedPod& entry) {
    const ProfileRunner& profile = *context_.profiles[entry.profile];
    const auto [at, is_new] = by_shape_[entry.profile].try_emplace(entry.shape, 0);
    if (is_new) at->second = profile.nodeLocalHints(entry.shape, event_, observer_);
    if ((entry.unschedulable_plugins & at->second) != 0) return true;
    if ((entry.unschedulable_plugins & profile.plugins().inter_pod.filters()) == 0) return false;
    return (entry.unschedulable_plugins & interPodHints(entry, profile)) != 0;
  }

 private:
  PluginSet interPodHints(const QueuedPod& entry, const ProfileRunner& profile) {
    // A signature omits labels that hold a replica's index. If the anti-affinity of the event's pod
    // selects by such labels, replicas cannot share an answer.
    if (entry.signature == nullptr || names_replicas_)
      return profile.plugins().inter_pod.queueingHints(*entry.pod, event_);
    const auto [at, is_new] = by_signature_.try_emplace(entry.signature.get(), 0);
    if (is_new) at->second = profile.plugins().inter_pod.queueingHints(*entry.pod, event_);
    return at->second;
  }

  const Context& context_;
  const ClusterEvent& event_;
  HintObserver* const observer_;
  const bool names_replicas_;
  std::vector<std::unordered_map<ShapeId, PluginSet>> by_shape_;  // by profile
  std::unordered_map<const PodSignature*, PluginSet> by_signature_;
};

}  // namespace

void requeuePods(Context& context, const ClusterEvent& event) {
  ++context.events;
  if (!context.others.pending().empty()) context.others.onEvent(event, context.clock.now());
  const bool makes_room = freesResources(event) || event.resource == EventResource::kNode;
  if (makes_room || event.resource == EventResource::kResourceClaim) ++context.room_events;
  if (concernsInterPodFiltersOnly(event)) {
    PluginSet concerned = kExtenderRejector;
    for (const auto& profile : context.profiles)
      concerned |= profile->plugins().inter_pod.filters();
    if ((context.queue.waitingFor() & concerned) == 0) return;
  }
  QueueingHints hints(context, event);
  PreemptionHint preemption(context, event);
  context.queue.requeueWhere(event.label, [&](const QueuedPod& entry) {
    const PluginSet rejected_by = entry.unschedulable_plugins;
    if ((rejected_by & (kQuarantineRejector | kRefusedRejector)) != 0) return false;
    if (entry.pod->spec.priority > event.highest_priority) return false;
    if ((rejected_by & kExtenderRejector) != 0) return true;
    if ((rejected_by & (kGangRejector | kPausedPreemptionRejector)) != 0 && makes_room) return true;
    if ((rejected_by & kNoNodesRejector) != 0 && event.is(EventResource::kNode, ActionType::kAdd))
      return true;
    if (anyOf(event.actions, ActionType::kReadable)) return (rejected_by & kStorageRejector) != 0;
    return hints.mayHelp(entry) || preemption.mayHelp(entry);
  });
}

void requeueAfterPlaced(Context& context, const ClusterCache::PlacedChange& change,
                        const kubeapi::PodPtr& pod) {
  using Placed = ClusterCache::Placed;
  if (change.what == Placed::kMoved) {
    requeueAfterPodLeft(context, change.roomier, *change.before, kubeapi::hostPorts(*pod),
                        "AssignedPodDelete");
  } else if (change.roomier != nullptr) {
    requeueAfterPodShrank(context, *change.roomier, "AssignedPodUpdate");
  }
  if (change.what != Placed::kUpdated) {
    ClusterEvent event;
    event.resource = EventResource::kAssignedPod;
    event.actions = ActionType::kAdd;
    event.label = "AssignedPodAdd";
    event.pod_after = pod.get();
    requeuePods(context, event);
  }
  // An assumed pod, too, may have changed before the watch shows it on its node.
  if (change.before == nullptr || change.what == Placed::kMoved) return;
  ClusterEvent event;
  event.resource = EventResource::kAssignedPod;
  if (change.labels_changed) event.actions |= ActionType::kUpdatePodLabel;
  if (!change.before->meta.deletion_time && pod->meta.deletion_time) {
    event.actions |= ActionType::kUpdatePodDeletionTimestamp;
  }
  if (event.actions == ActionType::kNone) return;
  event.label = "AssignedPodUpdate";
  event.pod_before = change.before.get();
  event.pod_after = pod.get();
  requeuePods(context, event);
}

void requeueAfterPodLeft(Context& context, const NodeInfo* node, const kubeapi::Pod& pod,
                         const std::vector<kubeapi::HostPort>& ports, std::string_view label) {
  ClusterEvent event;
  event.resource = EventResource::kAssignedPod;
  event.actions = ActionType::kDelete;
  event.label = label;
  event.freed = &ports;
  event.pod_before = &pod;
  if (node == nullptr || node->node == nullptr) {
    requeuePods(context, event);
    return;
  }
  const NodeView view = context.cache.view(*node);
  event.node = &view;
  requeuePods(context, event);
}

void requeueAfterPodShrank(Context& context, const NodeInfo& node, std::string_view label) {
  const NodeView view = context.cache.view(node);
  ClusterEvent event;
  event.resource = EventResource::kAssignedPod;
  event.actions = ActionType::kUpdatePodScaleDown;
  event.label = label;
  event.node = &view;
  requeuePods(context, event);
}

}  // namespace stowage::scheduling
