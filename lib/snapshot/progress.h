// Progress is the callback by which a long computation reports how far it is.
#pragma once

#include <cstddef>
#include <functional>
#include <string_view>

namespace stowage::snapshot {

// Reports that `done` of `all` items are finished, and `what` names the items. `all` is 0 if the
// total is unknown. The function may be empty.
using Progress = std::function<void(std::string_view what, std::size_t done, std::size_t all)>;

}  // namespace stowage::snapshot
