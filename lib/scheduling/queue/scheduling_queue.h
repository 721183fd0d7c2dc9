// SchedulingQueue: every pod of our profiles that is not bound, each in one place. queued_pod.h
// draws the places and the ways between them. Single-threaded: the scheduling thread owns it.
//
// One thread applies events and decides, so no event can arrive between a pod's decision and its
// return to the queue: kube-scheduler's list of in-flight events has no counterpart here. An event
// during a bind finds the pod either in flight (a failed bind is retried after a backoff) or back
// in the queue. Source of the semantics: kube-scheduler backend/queue, v1.36.3.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "base/clock.h"
#include "kubeapi/scheduler_features.h"
#include "scheduling/queue/indexed_heap.h"
#include "scheduling/queue/priority_sort.h"
#include "scheduling/queue/queued_pod.h"

namespace stowage::scheduling {

struct QueueOptions {
  base::Duration initial_backoff = std::chrono::seconds(1);
  base::Duration max_backoff = std::chrono::seconds(10);
  base::Duration unschedulable_flush = std::chrono::minutes(5);
  kubeapi::SchedulerFeatures features;
};

struct QueueCounts {
  std::size_t active = 0, backoff = 0, unschedulable = 0, gated = 0;
};

class SchedulingQueue {
 public:
  // `entered` is called for every pod that enters a place, with the event that moved it there.
  using Entered = std::function<void(Place place, std::string_view event)>;
  SchedulingQueue(QueueOptions options, base::Clock& clock, Entered entered);
  SchedulingQueue(const SchedulingQueue&) = delete;
  SchedulingQueue& operator=(const SchedulingQueue&) = delete;

  // Adds a new pod as active, or as gated if it has scheduling gates.
  QueuedPod& add(const kubeapi::PodPtr& pod, std::uint32_t profile, ShapeId shape);
  [[nodiscard]] QueuedPod* find(const base::Symbol& uid);
  // Removes the pod from whatever place it is in.
  void erase(QueuedPod& entry);

  // Returns the next pod to try, marks it as in flight and counts the attempt. Returns null if no
  // pod is due. If no pod is active, one in backoff is taken early, unless it had an error or an
  // extender rejected it. Pods that wait for extenders are taken only if `with_extenders` is set.
  QueuedPod* pop(bool with_extenders = true);
  // Pops this pod from wherever it waits. A gang uses this to try its members together.
  void take(QueuedPod& entry);
  // Undoes pop(). The pod keeps its position in the order, and is not tried before `until`.
  void delay(QueuedPod& entry, base::SteadyTime until);
  void endDelay(QueuedPod& entry, std::string_view event);
  // Makes a pod due that waits for an event or in a backoff.
  void activate(QueuedPod& entry, std::string_view event);
  void setCompletesGang(QueuedPod& entry, bool completes);
  // Takes an unschedulable pod for an attempt although no event has moved it. The pod keeps its
  // rank, and the attempt does not lengthen its backoff.
  void tryLate(QueuedPod& entry);
  // A popped pod fits no node. `unschedulable_plugins` (not empty) rejected it.
  void addUnschedulable(QueuedPod& entry, PluginSet unschedulable_plugins);
  // An attempt ended with an error, maybe after the pod was found unschedulable.
  void addAfterError(QueuedPod& entry);
  // Makes the pod due again, behind the others of its priority. Call this if its attempt has
  // reached the work limit (StepBudget).
  void postpone(QueuedPod& entry);
  // Undoes pop().
  void putBack(QueuedPod& entry);
  // Undoes pop(), and lets pods without extenders go first.
  void waitForExtenders(QueuedPod& entry);

  // Events and timers do not move an unschedulable pod until release(): preemption frees a node for
  // it.
  void hold(QueuedPod& entry);
  // Ends hold(), and requeues the pod if it was updated meanwhile.
  void release(QueuedPod& entry);

  // Backoffs that have already begun keep their length.
  void setBackoff(base::Duration initial, base::Duration max);
  void setFeatures(const kubeapi::SchedulerFeatures& features) { options_.features = features; }
  // Visits every entry, in no particular order. `visit` may erase the entry that it is given.
  void forEach(const std::function<void(QueuedPod&)>& visit);

  // Replaces the pod object of an entry, and keeps its queue in order. Moves the pod from gated to
  // active when its last gate is removed.
  void replacePod(QueuedPod& entry, const kubeapi::PodPtr& pod);
  // Moves an unschedulable pod to active, or to backoff while that lasts. No effect elsewhere.
  void requeue(QueuedPod& entry, std::string_view event);
  // The same after an update of the pod itself; `before` is the pod before it.
  void requeueUpdated(QueuedPod& entry, const kubeapi::Pod& before);
  // The same for all unschedulable pods for which `helped` is true.
  void requeueWhere(std::string_view event, const std::function<bool(const QueuedPod&)>& helped);

  // Ends backoffs and flushes pods that waited too long for an event.
  void runTimers();
  [[nodiscard]] base::SteadyTime nextTimer() const;
  [[nodiscard]] QueueCounts counts() const;
  // Every plugin that rejected some pod which waits for an event.
  [[nodiscard]] PluginSet waitingFor() const { return waiting_for_; }
  [[nodiscard]] std::size_t size() const { return entries_.size(); }
  [[nodiscard]] bool hasTriedAnyPod() const { return popped_ > 0; }
  [[nodiscard]] bool hasDue() const {
    return !active_.empty() || !waiting_for_extenders_.empty() || triesBackoff();
  }

 private:
  struct BackoffOrder {
    bool operator()(const QueuedPod& a, const QueuedPod& b) const {
      if (a.backoff_until != b.backoff_until) return a.backoff_until < b.backoff_until;
      return PrioritySort()(a, b);
    }
  };
  [[nodiscard]] base::SteadyTime backoffEnd(std::uint32_t failures) const;
  [[nodiscard]] QueuedPod* firstDue(bool with_extenders) const;
  // Returns whether pop() would take a pod from backoff if no pod were active.
  [[nodiscard]] bool triesBackoff() const {
    return options_.features.scheduler_pop_from_backoff_q && !backoff_.empty();
  }
  void leave(QueuedPod& entry);
  void enter(QueuedPod& entry, Place place, std::string_view event);
  void countUnschedulable(PluginSet unschedulable_plugins, bool more);
  void stamp(QueuedPod& entry);
  void endBackoffs(IndexedHeap<QueuedPod, BackoffOrder>& heap);

  QueueOptions options_;
  base::Clock& clock_;
  const Entered entered_;
  std::unordered_map<base::Symbol, std::unique_ptr<QueuedPod>> entries_;  // by uid
  IndexedHeap<QueuedPod, PrioritySort> active_;
  IndexedHeap<QueuedPod, PrioritySort> waiting_for_extenders_;
  IndexedHeap<QueuedPod, BackoffOrder> backoff_;
  IndexedHeap<QueuedPod, BackoffOrder> error_backoff_;
  std::vector<QueuedPod*> unschedulable_;      // unordered; heap_position is the index
  std::array<std::size_t, 64> rejected_by_{};  // unschedulable pods, by plugin
  PluginSet waiting_for_ = 0;  // A plugin's bit is set if its count in rejected_by_ is positive.
  std::size_t gated_ = 0;
  std::uint64_t popped_ = 0;
  std::uint64_t next_sequence_ = 0;
  base::SteadyTime next_flush_;
};

}  // namespace stowage::scheduling
