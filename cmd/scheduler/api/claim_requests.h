// Builds the API requests for the writes of the DynamicResources plugin. Updates are sent as merge
// patches, because a PUT would drop what DRA drivers have written into the ResourceClaim's status.
// claimRequest() is a pure function.
#pragma once

#include <string>

#include "k8sclient/rest/api_client.h"
#include "scheduling/ports.h"

namespace stowage::scheduler_cmd {

struct WriteRequest {
  k8sclient::Method method = k8sclient::Method::kPatch;
  std::string path;
  std::string body;
  const char* content_type = "application/merge-patch+json";
};

WriteRequest claimRequest(const scheduling::ObjectWrite& write,
                          const scheduling::ClaimWrite& change);

}  // namespace stowage::scheduler_cmd
