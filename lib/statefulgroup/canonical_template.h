// Computes the canonical form of a pod template. Templates that produce the same pods have the same
// form, and templates that may produce different pods do not. These are pure functions, private to
// lib/statefulgroup.
//
// Object keys are sorted. The only other changes are these:
//  - Empty fields are removed from the template, its metadata, its pod spec and its containers. A
//    null is removed because Go's decoder treats it as absent, and [] because the API server's
//    storage format cannot tell an empty list from none. {} is removed if it is a map (labels,
//    annotations, nodeSelector), a struct that always exists (metadata, a container's resources), a
//    struct that is defaulted (the pod's securityContext), or only a container of rules (affinity).
//    Empty maps and lists inside `resources` are removed too.
//  - The pod's hostname, subdomain and restartPolicy are removed, because the operator sets them.
//  - Quantities in resources and overhead get one spelling for each value.
//
// Everything else is kept, because an empty object can be meaningful elsewhere (`emptyDir: {}`,
// `namespaceSelector: {}`, and `overhead: {}` is rejected where an absent one is not). An
// unnecessary restart is better than a missed one.
//
// This form is part of render version 1. A change would rename revisions and restart pods, so it
// needs a new render version.
#pragma once

#include <string_view>

#include "statefulgroup/json_value.h"

namespace stowage::statefulgroup {

Json canonicalTemplate(Json pod_template);

// Returns the shorter of the quantity's decimal and binary spellings, so that equal quantities have
// equal text. Invalid quantities are returned unchanged.
std::string canonicalQuantity(const std::string& text);

}  // namespace stowage::statefulgroup
