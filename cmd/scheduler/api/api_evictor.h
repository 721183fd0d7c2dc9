// ApiEvictor implements scheduling::Evictor. It sets the DisruptionTarget condition on a preemption
// victim, and then deletes the pod. The pod's UID is a precondition, so that a new pod with the
// same name is not deleted. kube-scheduler deletes by name only (docs/reference/deviations.md).
// nominate() and evict() are thread safe and never block. The dispatcher and the client must
// outlive this object.
#pragma once

#include <functional>
#include <string>

#include "k8sclient/dispatch/call_dispatcher.h"
#include "k8sclient/rest/api_client.h"
#include "scheduling/ports.h"

namespace stowage::scheduler_cmd {

class ApiEvictor final : public scheduling::Evictor {
 public:
  // Called once for each accepted call, on a sender thread.
  using Nominated = std::function<void(const scheduling::PodRef&, scheduling::WriteOutcome,
                                       const std::string& message)>;
  using Evicted = std::function<void(const scheduling::Eviction&, scheduling::WriteOutcome,
                                     const std::string& message)>;

  ApiEvictor(k8sclient::CallDispatcher& dispatcher, k8sclient::ApiClient& api, Nominated nominated,
             Evicted evicted)
      : dispatcher_(dispatcher),
        api_(api),
        nominated_(std::move(nominated)),
        evicted_(std::move(evicted)) {}

  bool nominate(const scheduling::PodStatusPatch& patch) override;
  bool evict(const scheduling::Eviction& eviction) override;

 private:
  k8sclient::CallDispatcher& dispatcher_;
  k8sclient::ApiClient& api_;
  const Nominated nominated_;
  const Evicted evicted_;
};

// Returns DeleteOptions with the pod's UID as a precondition. The pod's own grace period applies.
std::string deletionBody(const scheduling::PodRef& pod);

}  // namespace stowage::scheduler_cmd
