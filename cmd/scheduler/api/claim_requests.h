// The requests for the writes of plugin DynamicResources. Changes are merge patches: a PUT would
// drop what drivers have written into the status. Pure.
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
