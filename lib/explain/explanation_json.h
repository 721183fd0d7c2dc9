// Converts explanations to and from JSON. The fields are stable, and docs/reference/explain.md
// lists them. The functions are pure.
#pragma once

#include <string>
#include <string_view>

#include "base/status.h"
#include "explain/explanation.h"
#include "explain/pending_pods.h"

namespace stowage::explain {

std::string explanationJson(const Explanation& explanation);
// Parses the answer of a running scheduler. It restores only the fields that are needed to print
// the explanation as text or JSON.
base::Result<Explanation> explanationFromJson(std::string_view json);

std::string pendingPodsJson(const PendingPods& list);

}  // namespace stowage::explain
