// BindSender passes binds to the Binder and handles the answers, so that no pod is bound twice and
// none is lost. It is single-threaded, and BindingCycle owns it. bindFinished() receives these
// outcomes from cmd/scheduler/api/api_binder.cc:
//
//   2xx             PostBind runs, and the event Scheduled is recorded.
//   403, 422        The binding fails, and the pod's workload avoids the node.
//   404             The binding fails without an event.
//   429, other 4xx  The binding fails.
//   no connection   The binding fails. Since Kubernetes 1.37, it is first repeated three times.
//   409             ApiBinder reads the pod. A pod on our node counts as 2xx, and a deleted pod
//                   as 404. Any other result counts as a timeout, but the bind is not repeated.
//   timeout, 5xx    The pod may be bound, so it stays assumed until it has been read. If it has
//                   a node, the binding is complete. Otherwise this counts as "no connection",
//                   except that the bind of a changed pod is not repeated.
//
// After a failure, the pod is retried after its backoff. What plugins have written for it stays.
#pragma once

#include <deque>
#include <optional>
#include <string>

#include "scheduling/binding/pending_binds.h"

namespace stowage::scheduling {

class BindSender {
 public:
  BindSender(Context& context, PendingBinds& binds) : context_(context), binds_(binds) {}

  // Returns false if the Binder's queue is full. binderFull() is then true for a short time.
  bool send(PendingBind& pending);
  [[nodiscard]] bool binderFull() const { return context_.clock.now() < full_until_; }
  // Queues a member whose barrier is open. sendGangs() sends such members in order.
  void enqueueGangMember(PendingBind& member);
  void sendGangs();

  void bindFinished(const BindRequest& request, BindOutcome outcome, const std::string& message);
  void podRead(const PodRef& ref, const std::optional<kubeapi::PodPtr>& pod);
  void onAssignedPod(const Symbol& uid);

  void runTimers();
  [[nodiscard]] base::SteadyTime nextTimer() const;

 private:
  void sendReady();
  bool repeatBind(PendingBind& pending);
  void readPod(PendingBind& pending);
  void readPodLater(PendingBind& pending);
  void failBind(const Symbol& uid, const std::string& message, FailureReport report);
  void measure(const PendingBind& pending, BindOutcome outcome);

  Context& context_;
  PendingBinds& binds_;
  std::deque<Symbol> unsent_members_;
  base::SteadyTime full_until_{};
};

}  // namespace stowage::scheduling
