// The ports are the interfaces through which the scheduler acts on the cluster. Adapters in cmd
// implement them and must outlive the Scheduler. All calls come from the scheduling thread and must
// not block. Their results arrive later as inputs of the Scheduler.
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

// Identifies a pod. The UID is needed because names are reused.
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
  kConflict,      // 409: The pod has another node or scheduling gates, or is being deleted.
  kGone,          // 404: there is no such pod
  kRejected,      // validation or an admission policy refused this pod on this node
  kNoConnection,  // not sent: the API server cannot be reached
  kFailed,        // The bind was not sent, or got a 4xx that is unrelated to the node (401, 429).
  kUnknown,       // timeout, lost connection or 5xx: the pod may be bound
};

class Binder {
 public:
  virtual ~Binder() = default;
  // Queues the request, and later reports a BindAnswer. Returns false if the queue is full, in
  // which case the scheduler must try again later.
  virtual bool bind(const BindRequest& request) = 0;
  // Withdraws a request. Returns true if it was not sent yet; it then gets no answer.
  virtual bool cancel(const PodRef& /*pod*/) { return false; }
};

// Reads one pod from the API server, bypassing all caches. The scheduler needs the current state
// after an unclear bind (kUnknown, kConflict), and before it removes a reservation of devices.
class PodReader {
 public:
  virtual ~PodReader() = default;
  // Queues the request, and later reports a PodReadAnswer. Returns false if the queue is full, in
  // which case the scheduler must try again later.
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
  // Queues the patch, merging it with a queued patch of the same pod. If the queue is full, the
  // patch is dropped and counted.
  virtual void patchStatus(const PodStatusPatch& patch) = 0;
  // Returns false if many patches are queued. Callers should then postpone writes that can wait.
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
      mark;  // This DisruptionTarget condition is written first, unless the pod already has it.
};

// Makes the API requests of a preemption. Without an Evictor, no pod is preempted.
class Evictor {
 public:
  virtual ~Evictor() = default;
  // Writes the patch with its nominated node, and later reports a NominationAnswer. Returns false
  // if the queue is full.
  virtual bool nominate(const PodStatusPatch& patch) = 0;
  // Sets the victim's condition, deletes it by its UID, and later reports an EvictionAnswer.
  // Returns false if the queue is full.
  virtual bool evict(const Eviction& eviction) = 0;
};

struct PodEvent {
  bool warning = false;
  std::string reason;  // "Scheduled", "FailedScheduling"
  std::string action;  // "Binding", "Scheduling"
  std::string note;    // The recorder truncates a long note.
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

// Describes a gang that has fewer members on nodes than its minimum, and their total requests.
struct IdleGang {
  Symbol ns;
  Symbol name;
  kubeapi::ResourceAmounts requests;  // This includes the resource "pods".
};

// Exports metric series that disappear with their gang, which base::MetricSink cannot do.
class GangGauges {
 public:
  virtual ~GangGauges() = default;
  // Replaces the series of the previous call.
  virtual void show(std::vector<IdleGang> gangs) = 0;
};

// Sets spec.claimRef of a PersistentVolume.
struct ClaimVolume {
  kubeapi::ClaimReference claim;
  std::string claim_version;
  // If true, the write also sets the annotation pv.kubernetes.io/bound-by-controller.
  bool mark_by_controller = false;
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
  std::string why = {};  // This says why the group stays Pending, and goes into its condition.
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
  kubeapi::AllocationPtr allocate;  // If this is null, no new allocation is written.
  bool deallocate = false;
};
struct DeleteClaim {};
// Sets status.extendedResourceClaimStatus of the pod, or removes it if there are no mappings. The
// pod's UID is the precondition of this write.
struct SetExtendedClaimStatus {
  std::vector<kubeapi::ExtendedResourceMapping> mappings;
};
// For these writes, ObjectWrite::ns and ObjectWrite::name identify the ResourceClaim.
using ClaimWrite = std::variant<CreateClaim, SetClaimFinalizers, SetClaimStatus, DeleteClaim,
                                SetExtendedClaimStatus>;

// A conditional write of a plugin: the API server refuses it if the object has changed since
// the decision. To write another kind of object, add an alternative to `change`; the build then
// asks for its request (cmd/scheduler/api/api_object_writer.cc) and its effect in simulations.
struct ObjectWrite {
  Symbol plugin;             // This plugin receives the answer.
  PodRef pod;                // This pod waits for the write.
  std::uint64_t number = 0;  // for the plugin, to recognize answers to an earlier attempt
  Symbol ns;
  Symbol name;
  std::string resource_version;  // The decision was based on this version.
  std::variant<ClaimVolume, SelectNode, SetGangCondition, SetGangPhase, ClaimWrite> change;
};

struct ObjectWriteAnswer {
  ObjectWrite write;
  std::string error;             // It is empty if the write succeeded.
  std::string resource_version;  // This is the object's version after the write.
  bool conflict = false;         // the object has changed, or is gone: the watch will show it
  bool unknown = false;          // the write may have happened despite the error
};

class ObjectWriter {
 public:
  virtual ~ObjectWriter() = default;
  // Queues the write, and later reports an ObjectWriteAnswer. Returns false if the queue is full,
  // in which case the scheduler must try again later.
  virtual bool write(const ObjectWrite& write) = 0;
};

}  // namespace stowage::scheduling
