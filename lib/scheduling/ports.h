// Ports: what scheduling needs from the outside, declared here and implemented by adapters in cmd.
// All calls come from the scheduling thread, never block it, and answer later through the
// Scheduler's inputs. Ownership: the implementer outlives the Scheduler.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/clock.h"
#include "base/symbols.h"
#include "kubeapi/pod.h"
#include "kubeapi/resource_claims.h"
#include "kubeapi/resources.h"
#include "kubeapi/storage.h"

namespace stowage::scheduling {

using base::Symbol;

// Identity of one pod: names are reused, uids are not.
struct PodRef {
  Symbol ns;
  Symbol name;
  Symbol uid;
};

struct BindRequest {
  PodRef pod;
  Symbol node;
  // The extender that binds this pod, by position in the configuration.
  std::optional<std::size_t> extender = std::nullopt;
};

// How a bind ended. binding/bind_answers.h says what follows.
enum class BindOutcome {
  kBound,         // the pod is on that node, maybe since an earlier bind
  kConflict,      // 409: the pod has another node or gates, or is being deleted
  kGone,          // 404: there is no such pod
  kRejected,      // validation or an admission policy refused this pod on this node
  kNoConnection,  // not sent: the API server cannot be reached
  kFailed,        // not sent, or another 4xx such as 401 or 429: no fault of the node
  kUnknown,       // timeout, lost connection or 5xx: the pod may be bound
};

class Binder {
 public:
  virtual ~Binder() = default;
  // Takes the request, and reports its outcome as a BindAnswer. False: too many requests wait, and
  // the scheduler has to try again later.
  virtual bool bind(const BindRequest& request) = 0;
  // Withdraws a request. True: it was not sent, never will be, and has no outcome.
  virtual bool cancel(const PodRef& /*pod*/) { return false; }
};

// Reads one pod from the API server, past every cache. Used after a bind without a clear answer
// (kUnknown, kConflict), and before a reservation of devices is
// removed, so that no decision rests on a guess.
class PodReader {
 public:
  virtual ~PodReader() = default;
  // Takes the request, and reports its result as a PodReadAnswer. False: too many requests wait,
  // and the scheduler has to try again later.
  virtual bool refetch(const PodRef& pod) = 0;
};

// A change of pod.status: the PodScheduled condition and, when set, the nomination.
struct PodStatusPatch {
  PodRef pod;
  std::string condition_type;  // "PodScheduled"
  std::string status;          // "False"
  std::string reason;          // "Unschedulable", "SchedulerError"
  std::string message;
  std::int64_t observed_generation = 0;
  base::WallTime last_transition_time;
  std::optional<std::string> nominated_node;  // "" clears it
};

class PodStatusWriter {
 public:
  virtual ~PodStatusWriter() = default;
  // Merges with a patch of the same pod that still waits. Dropped (and counted) when too many wait.
  virtual void patchStatus(const PodStatusPatch& patch) = 0;
  // False when many patches wait already: what can wait is better written later.
  [[nodiscard]] virtual bool keepsUp() const { return true; }
};

// How a write of a preemption ended.
enum class WriteOutcome {
  kDone,    // the API server took it
  kGone,    // there is no such pod; another one may have its name
  kFailed,  // any other refusal, or no answer
};

// A pod that must leave so that another one fits.
struct Eviction {
  PodRef victim;
  PodRef preemptor;
  std::optional<PodStatusPatch>
      mark;  // DisruptionTarget, written first; nullopt: the pod has it already
};

// The writes of a preemption. Optional: without an Evictor no pod is preempted.
class Evictor {
 public:
  virtual ~Evictor() = default;
  // Writes the patch with its nomination, and reports the outcome as a NominationAnswer. False: too
  // many requests wait.
  virtual bool nominate(const PodStatusPatch& patch) = 0;
  // Marks the victim, deletes it by its uid, and reports the outcome as an EvictionAnswer. False:
  // too many requests wait.
  virtual bool evict(const Eviction& eviction) = 0;
};

struct PodEvent {
  bool warning = false;
  std::string reason;  // "Scheduled", "FailedScheduling"
  std::string action;  // "Binding", "Scheduling"
  std::string note;    // cut by the recorder
  PodRef pod;
  std::optional<PodRef> related;
  std::string resource_version;
  std::string reporting_controller;  // the profile's scheduler name
};

struct NodeEvent {
  std::string reason;
  std::string action;
  std::string note;
  Symbol node;
  Symbol uid;
  std::string reporting_controller;
  bool warning = true;
};

class EventSink {
 public:
  virtual ~EventSink() = default;
  virtual void record(const PodEvent& event) = 0;
  virtual void recordNode(const NodeEvent& event) = 0;
};

// A gang below its minimum, and what its members on nodes request.
struct IdleGang {
  Symbol ns;
  Symbol name;
  kubeapi::ResourceAmounts requests;  // with "pods"
};

// For series that come and go with their gang, which base::MetricSink cannot show.
class GangGauges {
 public:
  virtual ~GangGauges() = default;
  // Replaces all that were shown.
  virtual void show(std::vector<IdleGang> gangs) = 0;
};

// Sets spec.claimRef of a PersistentVolume.
struct ClaimVolume {
  kubeapi::ClaimReference claim;
  std::string claim_version;
  bool mark_by_controller = false;  // with annotation pv.kubernetes.io/bound-by-controller
};
// Sets the annotation volume.kubernetes.io/selected-node of a PersistentVolumeClaim.
struct SelectNode {
  Symbol node;
};

// Sets a condition of Kubernetes' PodGroup.
struct SetGangCondition {
  kubeapi::Condition condition;
};
// Sets status.phase of Volcano's PodGroup.
struct SetGangPhase {
  Symbol phase;
  std::string why = {};  // it stays Pending; becomes its condition
};

// Creates the ResourceClaim for the extended resources of a pod, with the pod as its controller.
struct CreateClaim {
  kubeapi::DeviceClaim spec;
};
struct SetClaimFinalizers {
  std::vector<Symbol> finalizers;
};
struct SetClaimStatus {
  std::vector<kubeapi::ClaimConsumer> reserved_for;
  kubeapi::AllocationPtr allocate;  // null: the claim has its allocation
  bool deallocate = false;
};
struct DeleteClaim {};
// Sets status.extendedResourceClaimStatus of the pod, or removes it if there are no mappings. The
// condition is the pod's uid.
struct SetExtendedClaimStatus {
  std::vector<kubeapi::ExtendedResourceMapping> mappings;
};
// The ObjectWrite names the ResourceClaim.
using ClaimWrite = std::variant<CreateClaim, SetClaimFinalizers, SetClaimStatus, DeleteClaim,
                                SetExtendedClaimStatus>;

// A conditional write of a plugin: the API server refuses it if the object has changed since
// the decision. To write another kind of object, add an alternative to `change`; the build then
// asks for its request (cmd/scheduler/api/api_object_writer.cc) and its effect in simulations.
struct ObjectWrite {
  Symbol plugin;             // that gets the answer
  PodRef pod;                // that waits for it
  std::uint64_t number = 0;  // for the plugin, to recognize answers to an earlier attempt
  Symbol ns;
  Symbol name;
  std::string resource_version;  // that the decision saw
  std::variant<ClaimVolume, SelectNode, SetGangCondition, SetGangPhase, ClaimWrite> change;
};

struct ObjectWriteAnswer {
  ObjectWrite write;
  std::string error;             // empty: written
  std::string resource_version;  // of the object as written
  bool conflict = false;         // the object has changed, or is gone: the watch will show it
  bool unknown = false;          // the write may have happened despite the error
};

class ObjectWriter {
 public:
  virtual ~ObjectWriter() = default;
  // Takes the write, and reports its result as an ObjectWriteAnswer. False: too many requests wait,
  // and the scheduler has to try again later.
  virtual bool write(const ObjectWrite& write) = 0;
};

}  // namespace stowage::scheduling
