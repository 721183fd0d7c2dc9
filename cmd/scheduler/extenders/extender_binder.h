// ExtenderBinder: scheduling's Binder port when an extender binds pods. Pods in which the extender
// is interested are sent to it by separate sender threads, since it may be slow. ApiBinder binds
// all others. Thread safety: all from one thread, the scheduling one; never blocks. Ownership: all
// references outlive it. Source: kube-scheduler schedule_one.go (extendersBinding) and extender.go
// (Bind), v1.36.3.
#pragma once

#include "cmd/scheduler/api/api_binder.h"
#include "cmd/scheduler/extenders/extender_conversation.h"

namespace stowage::scheduler_cmd {

inline constexpr const char* kExtenderBindCall = "extender_binding";

class ExtenderBinder final : public scheduling::Binder {
 public:
  // `done` is the same callback as that of `binder`, and `writes` is the dispatcher of `binder`.
  // `own` sends the calls to extenders.
  ExtenderBinder(ApiBinder& binder, k8sclient::CallDispatcher& writes,
                 k8sclient::CallDispatcher& own, ExtenderClients clients, ApiBinder::Done done)
      : binder_(binder),
        writes_(writes),
        own_(own),
        clients_(std::move(clients)),
        done_(std::move(done)) {}

  bool bind(const scheduling::BindRequest& request) override;
  bool cancel(const scheduling::PodRef& pod) override;
  // Replaces the list into which BindRequest::extender is an index. Call it from the thread that
  // binds.
  void setClients(ExtenderClients clients) { clients_ = std::move(clients); }

 private:
  ApiBinder& binder_;
  k8sclient::CallDispatcher& writes_;
  k8sclient::CallDispatcher& own_;
  ExtenderClients clients_;
  const ApiBinder::Done done_;
};

}  // namespace stowage::scheduler_cmd
