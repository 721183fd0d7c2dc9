// OtherSchedulers: the pending pods of other schedulers, and when each last got a reason to be
// placed. It also knows which replacements and DaemonSet pods are about to be created.
// Single-threaded. Memory follows the numbers of pending pods and nodes.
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
  // The pod had the time to take capacity that it fits, and did not.
  void passedUp(const base::Symbol& uid, base::SteadyTime now);

  // The end of a pod wakes our pods, and makes its controller create a replacement at the same
  // moment.
  struct ExpectedPod : PendingPod {
    base::Symbol former_node;
  };
  [[nodiscard]] const std::deque<ExpectedPod>& expected() const { return expected_; }
  void expectReplacementOf(const kubeapi::Pod& ended, base::SteadyTime now);
  // Removes and returns the expected pod that the new pod stands for. Returns null if there is
  // none.
  kubeapi::PodPtr takeExpected(const kubeapi::Pod& created, base::SteadyTime now);

  // The events that requeue our pods wake the other schedulers, too.
  void onEvent(const ClusterEvent& event, base::SteadyTime now);
  void onNodeOpened(const base::Symbol& node, base::SteadyTime now) { nodes_[node].opened = now; }
  void onNodeDelete(const base::Symbol& node) { nodes_.erase(node); }
  void onDaemonLeft(const kubeapi::Pod& pod, const NodeInfo& node, base::SteadyTime now);
  void onDaemonPlaced(const kubeapi::Pod& pod);

  struct NodeTimes {
    base::SteadyTime freed = kNever;   // it gained capacity while pods were pending
    base::SteadyTime opened = kNever;  // it joined, lost a taint or got other labels
    // When a pod left that has no successor yet, by the uid of its DaemonSet.
    std::unordered_map<base::Symbol, base::SteadyTime> missing_daemons;
  };
  [[nodiscard]] const NodeTimes& timesOf(const base::Symbol& node) const;
  // When the pod's scheduler last got a reason to place it on the node. `by_any_event`: changes
  // elsewhere may help the pod, as with volumes and rules between pods.
  [[nodiscard]] base::SteadyTime wokenAt(const PendingPod& pod, const NodeTimes& node,
                                         bool by_any_event) const;
  [[nodiscard]] bool empty() const {
    return pending_.empty() && expected_.empty() && nodes_.empty();
  }

 private:
  struct Activity {
    std::size_t pending = 0;
    base::SteadyTime last = kNever;  // when it last bound a pod, or reported about one
  };

  void forgetOldExpected(base::SteadyTime now);

  PendingPods pending_;
  std::deque<ExpectedPod> expected_;                       // oldest first
  std::unordered_map<base::Symbol, Activity> schedulers_;  // by name; those with pending pods
  std::unordered_map<base::Symbol, NodeTimes> nodes_;
  base::SteadyTime last_event_ = kNever;
};

}  // namespace stowage::scheduling
