// ApiStatusWriter: scheduling's PodStatusWriter port over the API server: a strategic-merge PATCH
// of pods/<name>/status that carries metadata.uid, so that it cannot land on a successor of the
// same name (upstream's can; docs/reference/deviations.md). Waiting patches of one pod are merged.
// Thread safety: patchStatus() from any thread, never blocks. Ownership: dispatcher, api and the
// counter outlive it.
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

// Sends the patch and waits for the answer. kNotFound: the pod was deleted, even if another one has
// its name now.
base::Status writePodStatus(k8sclient::ApiClient& api, const scheduling::PodStatusPatch& patch,
                            const std::stop_token& stop);

}  // namespace stowage::scheduler_cmd
