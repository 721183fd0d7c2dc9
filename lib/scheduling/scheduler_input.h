// SchedulerInput: everything that reaches the scheduling thread, in the order in which it happened:
//
//   ResourceChange  an object of the cluster changed        from informers cycle/event_handlers.h
//   AccessChange    a resource can (or cannot) be read      from informers cycle/event_handlers.h
//   GangInput       a Job or a ResourceQuota changed        from informers cycle/gang_cycle.h
//   Answer          what became of a request                from ports       ports.h
//   CachesSynced    the first lists are complete            from informers
//   Inspection      a question about the scheduler's state  from HTTP pages
//
// Value types.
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

// To Binder::bind.
struct BindAnswer {
  BindRequest request;
  BindOutcome outcome = BindOutcome::kUnknown;
  std::string message;
};
// To PodReader::refetch.
struct PodReadAnswer {
  PodRef ref;
  // nullopt: the read failed and is tried again. Null: no pod has that name now.
  std::optional<kubeapi::PodPtr> pod;
};
// To Evictor::nominate.
struct NominationAnswer {
  PodRef pod;
  WriteOutcome outcome = WriteOutcome::kFailed;
  std::string message;
};
// To Evictor::evict.
struct EvictionAnswer {
  Eviction eviction;
  WriteOutcome outcome = WriteOutcome::kFailed;
  std::string message;
};
// ObjectWriteAnswer (ports.h) and ExtenderAnswer (extender_port.h) belong to their ports.
using Answer = std::variant<BindAnswer, PodReadAnswer, NominationAnswer, EvictionAnswer,
                            ObjectWriteAnswer, ExtenderAnswer>;

// Only gangs read these, so they are watched once the cluster has one. They are in no snapshot.
using JobChange = ObjectChange<kubeapi::WorkloadController>;
using QuotaChange = ObjectChange<kubeapi::ResourceQuota>;
using GangInput = std::variant<JobChange, QuotaChange>;

// Every object of the first lists has been pushed before this: decisions may begin.
struct CachesSynced {};
// Runs on the scheduling thread. Must be short and must not throw.
using Inspection = std::function<void(Scheduler&)>;

using SchedulerInput =
    std::variant<ResourceChange, AccessChange, GangInput, Answer, CachesSynced, Inspection>;

}  // namespace stowage::scheduling
