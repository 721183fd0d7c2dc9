// VolumeBinder: binds the WaitForFirstConsumer claims of a pod, between the choice of its node and
// its Binding. Single-threaded.
//
//   reserve()        planVolumes() picks an existing volume for each claim, or provisioning. Later
//                    decisions see these volumes as taken.
//   preBind()        patches spec.claimRef of the volume, or the claim's annotation
//                    volume.kubernetes.io/selected-node; one write at a time
//                    (cmd/scheduler/api/api_object_writer.cc).
//   checkProgress()  waits until the watch shows all claims bound, for bindTimeoutSeconds at most.
//                    BindingCycle::finished() then sends the Binding.
//
// A refused or conflicting write, a timeout, failed provisioning or a deleted object is an error.
// The pod then backs off, and tries other nodes first.
//
// Every write carries the version of the object that the decision saw, so that no volume goes to
// two claims: the API server refuses the second write. What was written is never taken back. The
// next decision, of this process or another, finds it and continues from there. Source of the
// semantics: kube-scheduler plugins/volumebinding (Reserve, PreBind, Unreserve), v1.36.3.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <unordered_map>
#include <vector>

#include "scheduling/framework/binding_plugin.h"
#include "scheduling/volumes/bind_progress.h"
#include "scheduling/volumes/volume_plan.h"

namespace stowage::scheduling {

class VolumeBinder final : public BindingPlugin {
 public:
  explicit VolumeBinder(const BindingPluginEnvironment& environment);

  [[nodiscard]] std::string_view name() const override { return "VolumeBinding"; }
  base::Status reserve(const PodOnNode& pod) override;
  void unreserve(const Symbol& pod, Unreserve /*why*/) override { forget(pod); }
  [[nodiscard]] PreBindWork preBindPreFlight(const Symbol& pod) const override {
    return pending_.contains(pod) ? PreBindWork::kWaits : PreBindWork::kNone;
  }
  void preBind(const Symbol& pod) override;

  void written(const ObjectWriteAnswer& answer) override;
  void onChange(const ResourceChange& change) override;
  void runTimers() override;
  [[nodiscard]] base::SteadyTime nextTimer() const override { return next_due_; }

 private:
  enum class State : std::uint8_t { kReserved, kWriting, kWaiting };
  struct Step {
    ObjectWrite write;
    bool done = false;  // written, or nothing to write
  };
  // The volumes of one pod.
  struct PendingVolumes {
    PodRef pod;
    Symbol node;
    State state = State::kReserved;
    std::vector<Step> steps;
    std::vector<BindTarget> targets;  // in the order of steps
    std::size_t next = 0;             // the step that is being written
    std::uint64_t number = 0;         // distinguishes answers to an earlier attempt of the pod
    base::Duration timeout{};
    // In kWriting, when to retry after the writer's queue was full. In kWaiting, the bind deadline.
    base::SteadyTime due = base::SteadyTime::max();
  };

  void addBinding(PendingVolumes& pending, const VolumePlan::Binding& binding);
  void addProvision(PendingVolumes& pending, const VolumePlan::Provision& provision);
  void setDue(PendingVolumes& pending, base::SteadyTime due);
  void writeNext(PendingVolumes& pending);
  void checkProgress(const PendingVolumes& pending);
  void checkClaim(const ClaimKey& claim);
  void checkNode(const Symbol& node);
  void finish(const Symbol& pod, const std::string& error);
  void forget(const Symbol& pod);
  bool revert(const PendingVolumes& pending);

  const BindingPluginEnvironment environment_;
  StorageState& storage_;
  base::Counter& failures_;
  std::unordered_map<Symbol, PendingVolumes> pending_;                        // by uid of the pod
  std::unordered_map<ClaimKey, std::vector<Symbol>, ClaimKeyHash> by_claim_;  // uids of pods
  std::uint64_t last_number_ = 0;
  base::SteadyTime next_due_ = base::SteadyTime::max();  // Never later than any pod's `due`.
};

std::unique_ptr<BindingPlugin> makeVolumeBinder(const BindingPluginEnvironment& environment);

}  // namespace stowage::scheduling
