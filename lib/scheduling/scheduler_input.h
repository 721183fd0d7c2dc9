// SchedulerInput: everything that reaches the scheduling thread, in the order in which it happened:
//
//   ResourceChange  an object of the cluster changed        from informers cycle/event_handlers.h
//   AccessChange    a resource can (or cannot) be read      from informers cycle/event_handlers.h
//   GangInput       a Job or a ResourceQuota changed        from informers cycle/gang_cycle.h
//   Answer          what became of a request                from ports       ports.h
//   CachesSynced    the first lists are complete            from informers
//   Inspection      a question about the scheduler's state  from HTTP pages
//
// All inputs are value types.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <variant>

#include "kubeapi/pod.h"
#include "kubeapi/resource_quota.h"
#include "kubeapi/workload_controller.h"
#include "scheduling/extenders/extender_port.h"
#include "scheduling/ports.h"
#include "scheduling/watched_resources.h"

namespace stowage::scheduling {

class Scheduler;

// The result of Binder::bind().
struct BindAnswer {
  BindRequest request;
  BindOutcome outcome = BindOutcome::kUnknown;
  std::string message;
};
// The result of PodReader::refetch().
struct PodReadAnswer {
  PodRef ref;
  // This is nullopt if the read failed and must be retried, and a null pointer if no pod has the
  // name.
  std::optional<kubeapi::PodPtr> pod;
};
// The result of Evictor::nominate().
struct NominationAnswer {
  PodRef pod;
  WriteOutcome outcome = WriteOutcome::kFailed;
  std::string message;
};
// The result of Evictor::evict().
struct EvictionAnswer {
  Eviction eviction;
  WriteOutcome outcome = WriteOutcome::kFailed;
  std::string message;
};
// ObjectWriteAnswer (ports.h) and ExtenderAnswer (extender_port.h) belong to their ports.
using Answer = std::variant<BindAnswer, PodReadAnswer, NominationAnswer, EvictionAnswer,
                            ObjectWriteAnswer, ExtenderAnswer>;

// Only gang scheduling reads Jobs and ResourceQuotas, so they are watched once the cluster has a
// gang. Snapshots do not contain them.
using JobChange = ObjectChange<kubeapi::WorkloadController>;
using QuotaChange = ObjectChange<kubeapi::ResourceQuota>;
using GangInput = std::variant<JobChange, QuotaChange>;

// Signals that all objects of the initial lists have been pushed, so scheduling may begin.
struct CachesSynced {};
// Runs on the scheduling thread. Must be short and must not throw.
using Inspection = std::function<void(Scheduler&)>;

using SchedulerInput =
    std::variant<ResourceChange, AccessChange, GangInput, Answer, CachesSynced, Inspection>;

}  // namespace stowage::scheduling
