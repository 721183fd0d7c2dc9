// unsupportedFeature() finds a feature of a pod that this version cannot honour. The scheduler
// refuses such a pod with a message that names the feature, instead of ignoring the feature. The
// function is pure. See docs/reference/deviations.md.
#pragma once

#include <optional>
#include <string>

#include "kubeapi/pod.h"
#include "scheduling/framework/plugin_id.h"

namespace stowage::scheduling {

struct Refusal {
  PluginId plugin = 0;  // This plugin of kube-scheduler would handle the feature.
  std::string message;
};

// This check applies to every profile, because a pod placed without its volumes, claims or gang
// would not start.
std::optional<Refusal> unsupportedFeature(const kubeapi::Pod& pod);

}  // namespace stowage::scheduling
