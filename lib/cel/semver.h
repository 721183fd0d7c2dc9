// Semantic versions; a value is its checked text. Source: apiserver pkg/cel/library/semverlib.go,
// v0.37.3, with the messages of github.com/blang/semver.
#pragma once

#include "cel/value.h"

namespace stowage::cel {

// The version that the string names, or an error.
Value parseSemver(Value string, Budget& budget);
// -1, 0 or 1.
int compareSemvers(const Value& a, const Value& b, Budget& budget);

}  // namespace stowage::cel
