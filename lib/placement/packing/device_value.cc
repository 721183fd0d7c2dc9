#include "placement/packing/device_value.h"

#include <algorithm>
#include <cmath>
#include <cstddef>

namespace stowage::placement {
namespace {

constexpr double kSmall = 1e-9;
constexpr int kMaxPatterns = 400;  // A few dozen are enough for 32 sizes.

// A linear program that packs all requested shares into as few devices as possible. Each device is
// filled by a pattern of shares. Patterns are added while one is worth more than a device.
class CuttingStockProgram {
 public:
  CuttingStockProgram(std::size_t capacity, const std::vector<DeviceValue::Demand>& demand)
      : capacity_(capacity), best_(capacity + 1), last_(capacity + 1) {
    const std::size_t rows = demand.size();
    inverse_.assign(rows, std::vector<double>(rows, 0));
    for (std::size_t i = 0; i < rows; ++i) {
      sizes_.push_back(static_cast<std::size_t>(demand[i].shares));
      // The first patterns have shares of one size each.
      const std::size_t fit = capacity / sizes_[i];
      const auto copies = static_cast<double>(fit);
      inverse_[i][i] = 1 / copies;
      devices_.push_back(static_cast<double>(demand[i].devices) / copies);
    }
  }

  // Returns the worth of each number of free shares. A whole device is worth about 1.
  const std::vector<double>& solve() {
    for (int i = 0; i < kMaxPatterns; ++i) {
      valueParts();
      if (best_[capacity_] <= 1 + kSmall || !take(bestPattern())) break;
    }
    return best_;
  }

 private:
  // Computes the dual price of each size, and from it the best filling of each number of free
  // shares.
  void valueParts() {
    std::vector<double> prices(sizes_.size(), 0);
    for (const std::vector<double>& row : inverse_) {
      for (std::size_t i = 0; i < prices.size(); ++i) prices[i] += row[i];
    }
    best_[0] = 0;
    for (std::size_t part = 1; part <= capacity_; ++part) {
      best_[part] = best_[part - 1];
      last_[part] = sizes_.size();
      for (std::size_t i = 0; i < sizes_.size(); ++i) {
        if (sizes_[i] > part) continue;
        const double value = best_[part - sizes_[i]] + prices[i];
        if (value <= best_[part] + kSmall) continue;
        best_[part] = value;
        last_[part] = i;
      }
    }
  }
  // Returns how many shares of each size are in the best filling of a whole device.
  [[nodiscard]] std::vector<double> bestPattern() const {
    std::vector<double> pattern(sizes_.size(), 0);
    for (std::size_t part = capacity_; part > 0;) {
      if (last_[part] == sizes_.size()) {
        --part;
        continue;
      }
      pattern[last_[part]] += 1;
      part -= sizes_[last_[part]];
    }
    return pattern;
  }
  // Performs one step of the simplex method. Returns false if no pattern can leave the basis.
  bool take(const std::vector<double>& pattern) {
    const std::size_t rows = sizes_.size();
    std::vector<double> column(rows, 0);
    std::size_t leaving = rows;
    double devices = 0;
    for (std::size_t i = 0; i < rows; ++i) {
      for (std::size_t j = 0; j < rows; ++j) column[i] += inverse_[i][j] * pattern[j];
      if (column[i] <= kSmall) continue;
      const double ratio = devices_[i] / column[i];
      if (leaving == rows || ratio < devices) {
        leaving = i;
        devices = ratio;
      }
    }
    if (leaving == rows) return false;
    for (double& value : inverse_[leaving]) value /= column[leaving];
    for (std::size_t i = 0; i < rows; ++i) {
      if (i == leaving) continue;
      devices_[i] -= devices * column[i];
      for (std::size_t j = 0; j < rows; ++j) inverse_[i][j] -= column[i] * inverse_[leaving][j];
    }
    devices_[leaving] = devices;
    return true;
  }

  std::size_t capacity_;
  std::vector<std::size_t> sizes_;
  std::vector<std::vector<double>> inverse_;  // The inverse of the matrix of the patterns in use.
  std::vector<double> devices_;               // The number of devices that each pattern fills.
  std::vector<double> best_;                  // The best worth for each number of free shares.
  // The index of one size in each best filling, or sizes_.size() if a share stays unused.
  std::vector<std::size_t> last_;
};

}  // namespace

DeviceValue::DeviceValue(std::int32_t shares_of_device, std::vector<Demand> demand) {
  const auto whole = static_cast<std::size_t>(std::max(shares_of_device, 1));
  values_.resize(whole + 1);
  std::erase_if(demand, [&](const Demand& d) {
    return d.devices == 0 || d.shares < 1 || d.shares > shares_of_device;
  });
  std::ranges::stable_sort(demand, std::greater<>(), &Demand::devices);
  if (demand.size() > kMaxSizes) demand.resize(kMaxSizes);
  if (demand.empty()) {
    for (std::size_t part = 0; part <= whole; ++part) {
      values_[part] = kWhole * static_cast<std::int64_t>(part) / static_cast<std::int64_t>(whole);
    }
    return;
  }
  const std::vector<double> worth = CuttingStockProgram(whole, demand).solve();
  for (std::size_t part = 0; part <= whole; ++part) {
    values_[part] = std::llround(worth[part] / worth[whole] * static_cast<double>(kWhole));
  }
}

}  // namespace stowage::placement
