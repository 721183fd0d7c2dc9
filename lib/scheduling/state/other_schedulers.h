// OtherSchedulers tracks the pending pods of other schedulers, and when each was last woken, that
// is, when its scheduler had a reason to try it. It also tracks the replacements and DaemonSet pods
// that are about to be created. It is single-threaded, and its memory is proportional to the
// numbers of pending pods and nodes.
#pragma once

#include <deque>
#include <unordered_map>

#include "base/clock.h"
#include "kubeapi/resources.h"
#include "scheduling/cache/node_info.h"
#include "scheduling/framework/cluster_event.h"

namespace stowage::scheduling {

class OtherSchedulers {
 public:
  // A time that is longer ago than any wait.
  static constexpr base::SteadyTime kNever = base::SteadyTime::min();

  struct PendingPod {
    kubeapi::PodPtr pod;
    kubeapi::ResourceAmounts requests;
    base::SteadyTime since;  // when it was created, or its spec last changed
    bool was_tried = false;  // its scheduler has reported that it found no node
    base::SteadyTime passed_up_at = kNever;
  };
  using PendingPods = std::unordered_map<base::Symbol, PendingPod>;  // by uid

  [[nodiscard]] const PendingPods& pending() const { return pending_; }
  void setPending(const kubeapi::PodPtr& pod, base::SteadyTime now);
  // Returns false if the pod was not pending.
  bool removePending(const kubeapi::Pod& pod, base::SteadyTime now);
  // Records that the pod's scheduler had time to place it on free capacity, and did not.
  void passedUp(const base::Symbol& uid, base::SteadyTime now);

  // A replacement that does not exist yet. When a pod ends, its controller creates the replacement
  // just as our pending pods are retried, so they compete for the freed capacity.
  struct ExpectedPod : PendingPod {
    base::Symbol former_node;
  };
  [[nodiscard]] const std::deque<ExpectedPod>& expected() const { return expected_; }
  void expectReplacementOf(const kubeapi::Pod& ended, base::SteadyTime now);
  // Removes and returns the expected pod that matches the created pod, or null if none does.
  kubeapi::PodPtr takeExpected(const kubeapi::Pod& created, base::SteadyTime now);

  // The events that requeue our pods wake the other schedulers, too.
  void onEvent(const ClusterEvent& event, base::SteadyTime now);
  void onNodeOpened(const base::Symbol& node, base::SteadyTime now) { nodes_[node].opened = now; }
  void onNodeDelete(const base::Symbol& node) { nodes_.erase(node); }
  void onDaemonLeft(const kubeapi::Pod& pod, const NodeInfo& node, base::SteadyTime now);
  void onDaemonPlaced(const kubeapi::Pod& pod);

  struct NodeTimes {
    base::SteadyTime freed = kNever;   // The node gained capacity while pods were pending.
    base::SteadyTime opened = kNever;  // The node joined, lost a taint or changed labels.
    // Maps a DaemonSet's UID to the time when its pod left the node, until a successor is placed.
    std::unordered_map<base::Symbol, base::SteadyTime> missing_daemons;
  };
  [[nodiscard]] const NodeTimes& timesOf(const base::Symbol& node) const;
  // Returns when the pod's scheduler last had a reason to place it on the node. Set `by_any_event`
  // if changes elsewhere may help the pod, as with volumes and inter-pod affinity.
  [[nodiscard]] base::SteadyTime wokenAt(const PendingPod& pod, const NodeTimes& node,
                                         bool by_any_event) const;
  [[nodiscard]] bool empty() const {
    return pending_.empty() && expected_.empty() && nodes_.empty();
  }

 private:
  struct Activity {
    std::size_t pending = 0;
    // This is when the scheduler last bound a pod or reported one as unschedulable.
    base::SteadyTime last = kNever;
  };

  void forgetOldExpected(base::SteadyTime now);

  PendingPods pending_;
  std::deque<ExpectedPod> expected_;  // oldest first
  // Holds the schedulers that have pending pods, by name.
  std::unordered_map<base::Symbol, Activity> schedulers_;
  std::unordered_map<base::Symbol, NodeTimes> nodes_;
  base::SteadyTime last_event_ = kNever;
};

}  // namespace stowage::scheduling
