// ApiStatusWriter implements scheduling::PodStatusWriter with strategic merge patches of
// pods/<name>/status. Unlike in kube-scheduler, each patch includes the pod's UID, so that it
// cannot change a new pod with the same name (docs/reference/deviations.md). Queued patches for one
// pod are merged.
// patchStatus() is thread safe and never blocks. The constructor's arguments must outlive this
// object.
#pragma once

#include <stop_token>
#include <string>

#include "base/metric_sink.h"
#include "k8sclient/dispatch/call_dispatcher.h"
#include "k8sclient/rest/api_client.h"
#include "scheduling/ports.h"

namespace stowage::scheduler_cmd {

class ApiStatusWriter final : public scheduling::PodStatusWriter {
 public:
  ApiStatusWriter(k8sclient::CallDispatcher& dispatcher, k8sclient::ApiClient& api,
                  base::MetricSink& metrics);
  void patchStatus(const scheduling::PodStatusPatch& patch) override;
  [[nodiscard]] bool keepsUp() const override;

 private:
  k8sclient::CallDispatcher& dispatcher_;
  k8sclient::ApiClient& api_;
  base::Counter& dropped_;
};

std::string statusPatchBody(const scheduling::PodStatusPatch& patch);

// Sends the patch and waits for the response. Returns kNotFound if the pod was deleted, even if a
// new pod has the same name.
base::Status writePodStatus(k8sclient::ApiClient& api, const scheduling::PodStatusPatch& patch,
                            const std::stop_token& stop);

}  // namespace stowage::scheduler_cmd
