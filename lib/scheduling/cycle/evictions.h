// Evictions: carries out preemptions that were decided. kube-scheduler calls this the preemption
// executor. Single-threaded; the calls themselves happen behind the Evictor port.
// Source of the semantics: kube-scheduler framework/preemption/executor.go, v1.36.3.
//
//   start() ─► nomination is written ─► victims are marked and deleted ─► preemptor is released
//                   │ fails                      │ one of them fails        and waits for their
//                   └────────────────────────────┴─► backoff                deletion events
//
// The nomination is on the server before any victim is touched. So another scheduler, or our own
// successor after a crash, knows for which pod the resources are meant. Meanwhile the preemptor is
// held in its queue.
#pragma once

#include <cstddef>
#include <functional>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include "scheduling/algorithm/cluster_view.h"
#include "scheduling/binding/binding_cycle.h"
#include "scheduling/ports.h"
#include "scheduling/state/context.h"
#include "scheduling/state/status_reporter.h"

namespace stowage::scheduling {

class Evictions {
 public:
  Evictions(Context& context, const ClusterView& cluster, PreemptionState& state,
            StatusReporter& reporter, BindingCycle& binding)
      : context_(context),
        cluster_(cluster),
        state_(state),
        reporter_(reporter),
        binding_(binding) {}

  // Begins a preemption for a pod that was just marked as unschedulable. `patch` carries the
  // nomination. Does nothing and returns false if too many writes wait for the API server.
  bool start(QueuedPod& entry, const Symbol& node, const std::vector<kubeapi::PodPtr>& victims,
             const PodStatusPatch& patch);
  // The same for members of a gang, each with the patch that nominates it. No victim is evicted
  // before all patches are written, nor if `still_helps` returns false then.
  void startGang(std::span<const PodStatusPatch> nominations,
                 const std::vector<kubeapi::PodPtr>& victims, std::function<bool()> still_helps);
  // Evicts the victims for a pod that grows in place. Such a pod needs no nomination.
  void startForResize(const kubeapi::Pod& pod, std::uint32_t profile,
                      const std::vector<kubeapi::PodPtr>& victims);
  // Returns whether a preemption on this node is waiting for answers of the API server.
  [[nodiscard]] bool isPreemptingOn(const Symbol& node) const;

  void nominationFinished(const PodRef& pod, WriteOutcome outcome, const std::string& message);
  void evictionFinished(const Eviction& eviction, WriteOutcome outcome, const std::string& message);
  // The watch shows the pod on a node, or that it was deleted. It may be a preemptor or a victim.
  void onAssignedPod(const kubeapi::Pod& pod);
  // A pod of another scheduler has arrived on a node, where it may take what we have preempted for.
  void onOtherPodPlaced(const kubeapi::PodPtr& pod);
  void onPodDelete(const Symbol& uid);

 private:
  struct Victim : PodRef {
    Symbol node;
  };
  struct PendingPreemption {
    PodRef preemptor;
    std::uint32_t profile = 0;
    Symbol node;
    std::vector<Victim> victims;
    std::size_t unanswered = 0;  // evictions without an answer
    std::size_t nominating = 1;  // nominations without an answer
    // For a gang, this holds the uids of all nominated members, with `preemptor` first.
    std::vector<Symbol> members;
    std::function<bool()> still_helps;
    std::string failure;  // the error of a failed API call, or empty
  };
  [[nodiscard]] PendingPreemption pendingFor(const kubeapi::Pod& preemptor, std::uint32_t profile,
                                             const Symbol& node,
                                             const std::vector<kubeapi::PodPtr>& victims) const;
  void finishGang(const PendingPreemption& pending);
  void cancelBeforeEviction(const Symbol& preemptor);
  void evictAll(PendingPreemption& pending);
  void evict(PendingPreemption& pending, const Victim& victim);
  [[nodiscard]] bool fitsAlready(const PendingPreemption& pending) const;
  [[nodiscard]] bool fitsElsewhere(const QueuedPod& entry) const;
  void finish(const Symbol& uid);
  void reportFailure(const PendingPreemption& pending);
  void giveUp(QueuedPod& entry);
  void clearLowerNominations(const kubeapi::Pod& preemptor, const Symbol& node);
  void reportLoops(const QueuedPod& preemptor, const Symbol& node,
                   const std::vector<kubeapi::PodPtr>& victims);

  Context& context_;
  const ClusterView& cluster_;
  PreemptionState& state_;
  StatusReporter& reporter_;
  BindingCycle& binding_;
  std::unordered_map<Symbol, PendingPreemption> pending_;  // by uid of the preemptor
  std::unordered_map<Symbol, Symbol> preemptor_of_;  // by uid of a member that is being nominated
};

}  // namespace stowage::scheduling
