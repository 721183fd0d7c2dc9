// Where the checkout and this build of it lie. A library of its own, and no macro: what else a test
// is made of does not depend on the place, and ccache serves it in any clone. Thread safe.
#pragma once

#include <string>
#include <string_view>

namespace stowage::testing {

// "docs/reference/metrics.md" in full.
std::string sourcePath(std::string_view file);
// "cmd/operator/stowage-operator" in full.
std::string builtPath(std::string_view file);

}  // namespace stowage::testing
