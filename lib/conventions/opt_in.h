// Decides which namespaces and pods are routed to Stowage, and which ones it may move. The chart's
// admission policies apply the same rules (docs/reference/namespaces.md). Pure functions.
#pragma once

#include "kubeapi/pod.h"

namespace stowage::conventions {

const base::Symbol& routingLabel();    // stowage.dev/schedule
const base::Symbol& rebalanceLabel();  // stowage.dev/rebalance

// If the namespace has the label, only the value "true" opts in. Without the label,
// `all_namespaces` selects it, unless it is a system namespace.
bool namespaceOptsIn(const base::Symbol& label, const kubeapi::ObjectMeta& ns, bool all_namespaces);

// Like namespaceOptsIn(), but `all_namespaces` also leaves out system pods. `of_namespace` is null
// if the namespace is not known. It may have opted out, so the answer is then false.
bool podOptsIn(const base::Symbol& label, const kubeapi::Pod& pod,
               const kubeapi::Labels* of_namespace, bool all_namespaces);

}  // namespace stowage::conventions
