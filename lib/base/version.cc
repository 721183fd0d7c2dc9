#include "base/version.h"

#include <fmt/format.h>

#include "stowage_commit.h"

namespace stowage::base {

std::string_view version() { return STOWAGE_VERSION; }
std::string_view commit() { return STOWAGE_COMMIT; }
std::string_view publishedAt() { return STOWAGE_PUBLISHED_AT; }

std::string_view compiler() {
#if defined(__clang__)
  return "clang " __clang_version__;
#else
  return "g++ " __VERSION__;
#endif
}

std::string_view platform() {
#if defined(__aarch64__)
  return "linux/arm64";
#else
  return "linux/amd64";
#endif
}

std::string versionLine(std::string_view program) {
  return fmt::format("{} {} (commit {}, {}, {})", program, version(), commit(), compiler(),
                     platform());
}

}  // namespace stowage::base
