// Order of resource versions, within one resource type of one cluster. Pure functions.
// Source: apimachinery resourceversion.CompareResourceVersion.
#pragma once

#include <compare>
#include <string_view>

namespace stowage::k8sclient {

// Returns true for a positive decimal number without a leading zero. Any other version is opaque
// and cannot be ordered.
bool isOrderedVersion(std::string_view version);
// Compares two versions as numbers. Returns unordered if either is opaque.
std::partial_ordering compareVersions(std::string_view a, std::string_view b);

}  // namespace stowage::k8sclient
