// Reads complete pods and nodes as JSON from the API server. Extenders need those, but the
// scheduler caches only the fields that it uses. The functions block, and are thread safe.
#pragma once

#include <span>
#include <stop_token>
#include <string>
#include <unordered_map>
#include <vector>

#include "base/status.h"
#include "base/symbols.h"
#include "k8sclient/rest/api_client.h"
#include "scheduling/ports.h"

namespace stowage::scheduler_cmd {

// Also fails with kNotFound if the pod was replaced by another with the same name.
base::Result<std::string> rawPod(k8sclient::ApiClient& api, const scheduling::PodRef& pod,
                                 const std::stop_token& stop);
// Returns the pods on a node, keyed by UID.
base::Result<std::unordered_map<std::string, std::string>> rawPodsOn(k8sclient::ApiClient& api,
                                                                     const base::Symbol& node,
                                                                     const std::stop_token& stop);
// Returns the named nodes in the given order. Deleted nodes are omitted, and removed from `names`.
base::Result<std::vector<std::string>> rawNodes(k8sclient::ApiClient& api,
                                                std::vector<base::Symbol>& names,
                                                const std::stop_token& stop);

}  // namespace stowage::scheduler_cmd
