// Updates a ResourceClaim with a protobuf PUT when a JSON patch is rejected. The API server stores
// a claim's opaque parameters exactly as they were sent, and compares them byte by byte. A patch
// encodes them again as JSON, which removes white space and escapes some characters. The patch then
// appears to change the immutable spec or allocation. Only protobuf preserves the bytes.
// updateClaim() blocks.
#pragma once

#include <stop_token>
#include <string>

#include "k8sclient/rest/api_client.h"
#include "scheduling/ports.h"

namespace stowage::scheduler_cmd {

bool needsUpdate(const scheduling::ObjectWrite& write, const k8sclient::ApiError& error);

// Adds the finalizer or sets reservedFor, with a GET and a PUT of `path`. Fails with a conflict if
// the claim no longer has the resourceVersion of `write`.
k8sclient::ApiResult<std::string> updateClaim(k8sclient::ApiClient& api, const std::string& path,
                                              const scheduling::ObjectWrite& write,
                                              const k8sclient::CallOptions& options,
                                              const std::stop_token& stop);

}  // namespace stowage::scheduler_cmd
