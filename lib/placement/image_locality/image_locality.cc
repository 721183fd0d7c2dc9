#include "placement/image_locality/image_locality.h"

#include <algorithm>

namespace stowage::placement {
namespace {

constexpr std::int64_t kMegabyte = std::int64_t{1} << 20;
// Images below the first size score 0, and sizes above the second one gain nothing more.
constexpr std::int64_t kMinBytes = 23 * kMegabyte;
constexpr std::int64_t kMaxBytesPerContainer = 1000 * kMegabyte;
// No pod has this many containers, and the limit prevents an overflow.
constexpr std::size_t kMaxContainers = std::size_t{1} << 20;

}  // namespace

std::int64_t imageWorth(std::int64_t bytes, std::size_t having, std::size_t nodes) {
  if (nodes == 0) return 0;
  const double spread = static_cast<double>(having) / static_cast<double>(nodes);
  return static_cast<std::int64_t>(static_cast<double>(bytes) * spread);
}

std::int64_t imageLocality(std::int64_t sum, std::size_t containers) {
  const std::size_t counted = std::clamp<std::size_t>(containers, 1, kMaxContainers);
  const std::int64_t most = kMaxBytesPerContainer * static_cast<std::int64_t>(counted);
  return 100 * (std::clamp(sum, kMinBytes, most) - kMinBytes) / (most - kMinBytes);
}

}  // namespace stowage::placement
