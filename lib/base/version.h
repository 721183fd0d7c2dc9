// Version and commit of this build, as `--version`, the User-Agent and stowage_build_info show
// them.
#pragma once

#include <string>
#include <string_view>

namespace stowage::base {
std::string_view version();   // "0.1.0", from the file VERSION
std::string_view commit();    // git describe of the tree that was built
std::string_view compiler();  // "g++ 12.2.0"
std::string_view platform();  // "linux/amd64"
// The registry that has the image and the chart of this build. It is empty unless they are
// published.
std::string_view publishedAt();
// "stowage-scheduler 0.1.0 (commit abc, g++ 12.2.0, linux/amd64)"
std::string versionLine(std::string_view program);
}  // namespace stowage::base
