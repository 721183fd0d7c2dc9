// Explanation as JSON with stable fields (docs/guides/explain.md lists them). Pure functions.
#pragma once

#include <string>
#include <string_view>

#include "base/status.h"
#include "explain/explanation.h"
#include "explain/pending_pods.h"

namespace stowage::explain {

std::string explanationJson(const Explanation& explanation);
// The other direction, for the answer of a scheduler. It has what JSON and text are written from.
base::Result<Explanation> explanationFromJson(std::string_view json);

std::string pendingPodsJson(const PendingPods& list);

}  // namespace stowage::explain
