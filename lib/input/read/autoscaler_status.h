// Reads the ConfigMap in which Cluster Autoscaler reports its status. Pure functions.
#pragma once

#include <memory>
#include <string>

#include "base/status.h"
#include "input/read/object_texts.h"
#include "snapshot/autoscaler_status.h"

namespace stowage::input {

bool isAutoscalerStatus(const ObjectText& object);

// Takes the ConfigMap as JSON, or the error of the request for it. Returns null if the ConfigMap
// does not exist. Every other failure becomes AutoscalerStatus::error.
std::shared_ptr<const snapshot::AutoscalerStatus> readAutoscalerStatus(
    const base::Result<std::string>& config_map);

}  // namespace stowage::input
