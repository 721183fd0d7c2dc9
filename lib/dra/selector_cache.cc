#include "dra/selector_cache.h"

#include <algorithm>

namespace stowage::dra {
namespace {

constexpr std::size_t kCompiledSelectors = 256;
constexpr std::size_t kSelectorsOfSlice = 64;
// This many entries at the front of the LRU list are not reordered. The selectors of a class and of
// a request alternate, and would otherwise swap places for each device.
constexpr std::ptrdiff_t kUnorderedFront = 4;
constexpr std::size_t kDevicesInWord = 32;

}  // namespace

const base::Result<cel::DeviceSelector>& SelectorCache::compiled(const base::Symbol& expression,
                                                                 std::int64_t& steps) {
  if (const auto found = compiled_.find(expression); found != compiled_.end()) return found->second;
  if (compiled_.size() == kCompiledSelectors) compiled_.clear();
  ++learned;
  steps -= std::ssize(expression.view());
  return compiled_.emplace(expression, cel::DeviceSelector::compile(expression.view(), &steps))
      .first->second;
}

SelectorMemo::Results& SelectorMemo::resultsOf(const base::Symbol& expression,
                                               std::size_t devices) {
  const auto found = std::ranges::find(results_, expression, &Results::expression);
  if (found == results_.end()) {
    if (results_.size() == kSelectorsOfSlice) results_.pop_back();
    return *results_.insert(results_.begin(),
                            {expression, std::vector<std::uint64_t>(devices / kDevicesInWord + 1)});
  }
  if (found - results_.begin() < kUnorderedFront) return *found;
  std::rotate(results_.begin(), found, found + 1);
  return results_.front();
}

Match SelectorMemo::match(SelectorCache& cache, const base::Symbol& expression,
                          const kubeapi::ResourceSlice& slice, std::size_t device,
                          std::int64_t& steps) {
  if (--steps < 0) return Match::kUnknown;
  std::uint64_t& word = resultsOf(expression, slice.devices.size()).bits[device / kDevicesInWord];
  const std::size_t shift = device % kDevicesInWord * 2;
  auto result = static_cast<Match>((word >> shift) & 3U);
  if (result != Match::kUnknown) return result;
  result = Match::kError;
  if (const auto& selector = cache.compiled(expression, steps)) {
    const auto matches = selector->matches(slice.driver, slice.devices[device], steps);
    if (matches) result = *matches ? Match::kYes : Match::kNo;
  }
  if (steps < 0) return Match::kUnknown;
  ++cache.learned;
  word |= static_cast<std::uint64_t>(result) << shift;
  return result;
}

}  // namespace stowage::dra
