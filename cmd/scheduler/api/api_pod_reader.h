// ApiPodReader: scheduling's PodReader port over the API server: a consistent GET of one pod, from
// the dispatcher's sender threads.
// Thread safety: refetch() from any thread, never blocks. Ownership: dispatcher and api outlive it.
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
  // Called on a sender thread, with nullopt if the read failed and with null if the pod does not
  // exist.
  using Done =
      std::function<void(const scheduling::PodRef&, const std::optional<kubeapi::PodPtr>&)>;

  // `dispatcher` should not be the one that carries writes: a read must not wait behind them, nor
  // be taken for one.
  ApiPodReader(k8sclient::CallDispatcher& dispatcher, k8sclient::ApiClient& api, Done done)
      : dispatcher_(dispatcher), api_(api), done_(std::move(done)) {}
  bool refetch(const scheduling::PodRef& pod) override;

 private:
  k8sclient::CallDispatcher& dispatcher_;
  k8sclient::ApiClient& api_;
  const Done done_;
};

}  // namespace stowage::scheduler_cmd
