// PointStatus is the outcome of an extension point or a plugin, like kube-scheduler's
// framework.Code.
#pragma once

#include <cstddef>
#include <cstdint>

namespace stowage::scheduling {

enum class PointStatus : std::uint8_t {
  kSuccess,
  kError,
  kUnschedulable,
  kUnschedulableAndUnresolvable,
};
inline constexpr std::size_t kPointStatuses = 4;

}  // namespace stowage::scheduling
