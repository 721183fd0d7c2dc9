// EventHandlers: what a change of the cluster means to the scheduler. On the thread of an
// informer, Watches::push() (cmd/scheduler/watch/watches.h) puts each change into a bounded inbox.
// Between two decisions, SchedulingLoop::applyAll() (scheduling/loop.h) passes the changes to
// Scheduler::handle(), which calls onChange(). Each handler does the same:
//
//   change --> ClusterCache --> queueing hints (requeue.h) --> SchedulingQueue
//
// For a pod, onPodUpdate() picks the handler by the present state:
//
//   it has ended, or was deleted           onPodDelete()       it leaves its node and the queue
//   it has a node                          onAssignedPod()     it counts on that node
//   it has no node, and our schedulerName  onUnscheduledPod()  it enters the queue
//   it has no node, and another scheduler  keepForLaterProfiles()
//
// A terminating or assumed pod does not enter the queue. A pod with scheduling gates enters it as
// gated (SchedulingQueue::add()). The informer reports Succeeded and Failed pods as deleted
// (cmd/scheduler/watch/failed_pods.h).
//
// A handler decides by the object as it is now and by what the cache and the queue already know of
// it, so that repeated, merged and late events do no harm. Single-threaded. Source of the
// semantics: kube-scheduler eventhandlers.go, v1.36.3.
#pragma once

#include <concepts>
#include <cstdint>
#include <optional>

#include "kubeapi/pod.h"
#include "scheduling/algorithm/preemption/preemption_state.h"
#include "scheduling/binding/binding_cycle.h"
#include "scheduling/cycle/device_events.h"
#include "scheduling/cycle/evictions.h"
#include "scheduling/cycle/gang_cycle.h"
#include "scheduling/state/context.h"
#include "scheduling/watched_resources.h"

namespace stowage::scheduling {

class EventHandlers {
 public:
  EventHandlers(Context& context, BindingCycle& binding, Evictions& evictions,
                PreemptionState& preemption, GangCycle& gangs);

  // One overload for every type in kWatchedResources. Either side of a change may be null, but not
  // both. Both sides of a PodChange are the same pod.
  void onChange(const PodChange& change);
  void onChange(const NodeChange& change);
  void onChange(const ObjectChange<kubeapi::Namespace>& change);
  void onChange(const ObjectChange<kubeapi::PodDisruptionBudget>& change);
  void onChange(const StorageChange& change);   // claims, volumes, classes and CSI objects
  void onChange(const WorkloadChange& change);  // Services and controllers
  void onChange(const ObjectChange<kubeapi::ResourceClaim>& change);
  void onChange(const ObjectChange<kubeapi::DeviceClass>& change);
  template <DeviceResource T>  // slices and taint rules
  void onChange(const ObjectChange<T>& change) {
    requeueForDevices(context_, EventResource::kResourceSlice,
                      context_.cache.devices().apply(change), changeLabel(change));
  }
  template <std::derived_from<kubeapi::PodGroup> T>
  void onChange(const ObjectChange<T>& change) {
    const kubeapi::ObjectMeta& meta = change.latest()->meta;
    gangs_.onObject({gangApiOf<T>(), meta.ns, meta.name}, change.after);
  }

  // A resource can be read now, or cannot any more. Most resources need no reaction.
  template <typename T>
  void onAccess(const ResourceAccess<T>& access) {
    if constexpr (std::is_same_v<T, kubeapi::PodDisruptionBudget>) {
      onBudgetAccess(access.refusal.empty());
    } else if constexpr (std::derived_from<T, kubeapi::PodGroup>) {
      gangs_.onAccess(gangApiOf<T>(), access.refusal);
    } else if constexpr (DeviceResource<T>) {
      if (context_.cache.devices().setOutage(watchedResource<T>().plural, access.refusal,
                                             access.served))
        requeueForClasses(context_, "DevicesReadable");
    } else if constexpr (std::is_constructible_v<StorageChange, ObjectChange<T>>) {
      onStorageAccess({storageKindOf<T>(), access.refusal});
    }
  }

  // The profiles have changed: pods of new profiles enter the queue.
  void onProfilesChange();
  // The waiting pod belongs to another scheduler. It enters the queue once a profile has the name
  // of that scheduler.
  void keepForLaterProfiles(const kubeapi::PodPtr& pod);

 private:
  void onPodUpdate(const kubeapi::PodPtr& pod);
  void onPodDelete(const kubeapi::PodPtr& last_known);
  void onAssignedPod(const kubeapi::PodPtr& pod);
  void onUnscheduledPod(const kubeapi::PodPtr& pod, std::uint32_t profile);
  void updateQueuedPod(QueuedPod& entry, const kubeapi::PodPtr& pod);
  void onPodRejected(const kubeapi::Pod& pod, const NodeInfo& node);
  void onNodeDelete(const NodeChange& change);
  void onBudgetAccess(bool readable);
  void onStorageAccess(const StorageOutage& outage);
  void forgetOtherPod(const kubeapi::PodPtr& pod);
  void noteOwnSchedulers();
  [[nodiscard]] std::optional<std::uint32_t> profileOf(const kubeapi::Pod& pod) const;

  Context& context_;
  BindingCycle& binding_;
  Evictions& evictions_;
  PreemptionState& preemption_;
  GangCycle& gangs_;
};

}  // namespace stowage::scheduling
