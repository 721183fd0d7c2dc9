// SelectorCache compiles each expression once, and SelectorMemo keeps its results for the devices
// of one slice. Both have a fixed limit, since tenants write the expressions. Not thread safe.
#pragma once

#include <cstdint>
#include <unordered_map>
#include <vector>

#include "cel/device_selector.h"

namespace stowage::dra {

class SelectorCache {
 public:
  // Valid until the next call.
  const base::Result<cel::DeviceSelector>& compiled(const base::Symbol& expression,
                                                    std::int64_t& steps);

  std::uint64_t learned = 0;  // Counts the expressions compiled and the results cached so far.

 private:
  std::unordered_map<base::Symbol, base::Result<cel::DeviceSelector>> compiled_;
};

enum class Match : std::uint8_t { kUnknown, kNo, kYes, kError };

class SelectorMemo {
 public:
  // Returns kUnknown if the budget in `steps` runs out. `slice` must be the same in each call.
  Match match(SelectorCache& cache, const base::Symbol& expression,
              const kubeapi::ResourceSlice& slice, std::size_t device, std::int64_t& steps);

 private:
  struct Results {
    base::Symbol expression;
    std::vector<std::uint64_t> bits;  // A two-bit Match for each device.
  };
  Results& resultsOf(const base::Symbol& expression, std::size_t devices);

  std::vector<Results> results_;  // recently used ones first
};

}  // namespace stowage::dra
