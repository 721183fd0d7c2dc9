// ApiBinder implements scheduling::Binder. The dispatcher's sender threads POST to
// pods/<name>/binding, with the pod's UID. bind() is thread safe and never blocks. The dispatcher
// and the client must outlive this object.
#pragma once

#include <functional>
#include <string>

#include "k8sclient/dispatch/call_dispatcher.h"
#include "k8sclient/rest/api_client.h"
#include "scheduling/ports.h"

namespace stowage::scheduler_cmd {

class ApiBinder final : public scheduling::Binder {
 public:
  // Called once for each accepted bind, on a sender thread.
  using Done = std::function<void(const scheduling::BindRequest&, scheduling::BindOutcome,
                                  const std::string& message)>;

  ApiBinder(k8sclient::CallDispatcher& dispatcher, k8sclient::ApiClient& api, Done done)
      : dispatcher_(dispatcher), api_(api), done_(std::move(done)) {}

  bool bind(const scheduling::BindRequest& request) override;
  bool cancel(const scheduling::PodRef& pod) override;

 private:
  k8sclient::CallDispatcher& dispatcher_;
  k8sclient::ApiClient& api_;
  const Done done_;
};

// Returns the Binding. Its UID is a precondition, so that a new pod with the same name is not
// bound.
std::string bindingBody(const scheduling::BindRequest& request);

}  // namespace stowage::scheduler_cmd
