// ApiObjectWriter: scheduling's ObjectWriter port over the API server: a merge PATCH that carries
// the resourceVersion of the decision as its precondition, so that it fails with 409 when anything
// changed the object in between. A patch and not a PUT of the whole object, because only the fields
// that decide are kept in memory (docs/reference/deviations.md).
// Thread safety: write() from any thread, never blocks. Ownership: dispatcher and api outlive it.
#pragma once

#include <functional>
#include <string>

#include "k8sclient/dispatch/call_dispatcher.h"
#include "k8sclient/rest/api_client.h"
#include "scheduling/ports.h"

namespace stowage::scheduler_cmd {

inline constexpr const char* kVolumeCall = "volume_bind";
inline constexpr const char* kPodGroupCall = "pod_group_status";
inline constexpr const char* kClaimCall = "resource_claim";

class ApiObjectWriter final : public scheduling::ObjectWriter {
 public:
  // Called once for each accepted write, on a sender thread.
  using Done = std::function<void(const scheduling::ObjectWriteAnswer&)>;

  ApiObjectWriter(k8sclient::CallDispatcher& dispatcher, k8sclient::ApiClient& api, Done done)
      : dispatcher_(dispatcher), api_(api), done_(std::move(done)) {}
  bool write(const scheduling::ObjectWrite& write) override;

 private:
  k8sclient::CallDispatcher& dispatcher_;
  k8sclient::ApiClient& api_;
  const Done done_;
};

std::string patchBody(const scheduling::ObjectWrite& write);

}  // namespace stowage::scheduler_cmd
