// The limits of a selector (docs/reference/device-selectors.md), and the steps that it has left.
#pragma once

#include <cstddef>
#include <cstdint>

namespace stowage::cel {

inline constexpr std::size_t kMaxExpressionBytes = 10240;  // as in the API server
inline constexpr int kMaxDepth = 250;                      // of expressions, as in cel-go
inline constexpr int kMaxValueDepth = 100;
inline constexpr std::size_t kMaxStringBytes = 65536;
inline constexpr std::size_t kMaxItems = 10000;
inline constexpr std::int64_t kCompileSteps = 400000;  // for constants and regular expressions

// A step is about 50 ns of work.
struct Budget {
  std::int64_t steps = 0;

  // False: the steps have run out. The caller returns at once, and its result is dropped.
  bool spend(std::size_t count) {
    steps -= static_cast<std::int64_t>(count);
    return steps >= 0;
  }
};

}  // namespace stowage::cel
