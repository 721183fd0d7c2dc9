// `kubectl stowage switchover` annotates the leader's pod, and waits until the operator has made
// another member the leader.
#pragma once

#include <string>

#include "base/clock.h"
#include "cmd/kubectl-stowage/group/options.h"
#include "k8sclient/rest/api_client.h"

namespace stowage::kubectl {

// Blocks until another member leads or the attempt has ended, and returns the text to print.
base::Result<std::string> switchOver(k8sclient::ApiClient& api, base::Clock& clock,
                                     const std::string& ns, const Options& options);

}  // namespace stowage::kubectl
