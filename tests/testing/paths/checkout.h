// These functions locate files in the source and build directories. The paths are compiled only
// into this library, so that ccache can reuse all other test objects in any clone. Thread safe.
#pragma once

#include <string>
#include <string_view>

namespace stowage::testing {

// Returns the absolute path of a source file, such as "docs/reference/metrics.md".
std::string sourcePath(std::string_view file);
// Returns the absolute path of a built file, such as "cmd/operator/stowage-operator".
std::string builtPath(std::string_view file);

}  // namespace stowage::testing
