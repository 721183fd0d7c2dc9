// ExtenderBinder implements scheduling::Binder if an extender binds pods. It sends the pods that
// the extender manages from separate threads, because the extender may be slow, and passes all
// others to ApiBinder. Call it only from the scheduling thread. It never blocks, and everything
// that it refers to must outlive it.
// It follows kube-scheduler v1.36.3: schedule_one.go (extendersBinding) and extender.go (Bind).
#pragma once

#include "cmd/scheduler/api/api_binder.h"
#include "cmd/scheduler/extenders/extender_conversation.h"

namespace stowage::scheduler_cmd {

inline constexpr const char* kExtenderBindCall = "extender_binding";

class ExtenderBinder final : public scheduling::Binder {
 public:
  // `done` and `writes` must be the callback and the dispatcher that `binder` uses. `own` is a
  // separate dispatcher for the calls to extenders.
  ExtenderBinder(ApiBinder& binder, k8sclient::CallDispatcher& writes,
                 k8sclient::CallDispatcher& own, ExtenderClients clients, ApiBinder::Done done)
      : binder_(binder),
        writes_(writes),
        own_(own),
        clients_(std::move(clients)),
        done_(std::move(done)) {}

  bool bind(const scheduling::BindRequest& request) override;
  bool cancel(const scheduling::PodRef& pod) override;
  // Replaces the list of extenders that BindRequest::extender indexes. Call it from the scheduling
  // thread.
  void setClients(ExtenderClients clients) { clients_ = std::move(clients); }

 private:
  ApiBinder& binder_;
  k8sclient::CallDispatcher& writes_;
  k8sclient::CallDispatcher& own_;
  ExtenderClients clients_;
  const ApiBinder::Done done_;
};

}  // namespace stowage::scheduler_cmd
