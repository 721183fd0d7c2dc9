// FitError: why no node took a pod, in kube-scheduler's words. Pure.
// Source: kube-scheduler framework/types.go FitError.Error(), v1.36.3, up to the preemption part.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <string_view>

#include "scheduling/framework/plugin_id.h"

namespace stowage::scheduling {

struct FitError {
  std::string message;
  PluginSet unschedulable_plugins = 0;
  bool unresolvable = false;  // rejected before any node was checked: removing pods cannot help
  std::string reason;  // If there is a single reason, this is the message without the node count.
};

// Reason -> number of nodes that gave it.
using ReasonCounts = std::map<std::string, std::size_t, std::less<>>;

// Returns a message such as "0/3 nodes are available: 1 Too many pods, 2 Insufficient cpu." Its
// parts are sorted as strings.
std::string fitErrorMessage(std::size_t nodes, const ReasonCounts& reasons);
// "0/3 nodes are available: <why>." when the pod was rejected before any node was checked.
std::string fitErrorMessage(std::size_t nodes, std::string_view why);

inline constexpr std::string_view kOutsideDomainReason =
    "node(s) were outside the topology domain of the pod group";
inline constexpr std::string_view kNoNodesMessage = "no nodes available to schedule pods";

}  // namespace stowage::scheduling
