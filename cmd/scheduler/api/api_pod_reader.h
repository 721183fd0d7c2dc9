// ApiPodReader implements scheduling::PodReader with a consistent GET of one pod, which runs on the
// dispatcher's sender threads. refetch() is thread safe and never blocks. The dispatcher and the
// client must outlive this object.
#pragma once

#include <functional>
#include <optional>

#include "k8sclient/dispatch/call_dispatcher.h"
#include "k8sclient/rest/api_client.h"
#include "scheduling/ports.h"

namespace stowage::scheduler_cmd {

inline constexpr const char* kPodReadCall = "pod_read";

class ApiPodReader final : public scheduling::PodReader {
 public:
  // Called on a sender thread with the pod. The value is nullopt if the read failed, and a null
  // pointer if the pod does not exist.
  using Done =
      std::function<void(const scheduling::PodRef&, const std::optional<kubeapi::PodPtr>&)>;

  // Do not pass the dispatcher that sends writes. A read would wait behind the writes there, and
  // the dispatcher could treat it as a write to the same pod.
  ApiPodReader(k8sclient::CallDispatcher& dispatcher, k8sclient::ApiClient& api, Done done)
      : dispatcher_(dispatcher), api_(api), done_(std::move(done)) {}
  bool refetch(const scheduling::PodRef& pod) override;

 private:
  k8sclient::CallDispatcher& dispatcher_;
  k8sclient::ApiClient& api_;
  const Done done_;
};

}  // namespace stowage::scheduler_cmd
