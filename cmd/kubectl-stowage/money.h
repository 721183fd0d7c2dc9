// Reads prices from the command line, and formats amounts of money. It is not thread safe.
#pragma once

#include <string>

#include "cmd/kubectl-stowage/command.h"
#include "planning/cost/node_prices.h"

namespace stowage::kubectl {

// Rounds the amount, and separates its thousands, as in "22,400".
std::string wholeAmount(double amount);

// The hours of an average month, as used by the price calculators of the large cloud providers.
inline constexpr double kHoursOfMonth = 730;

// The unit of the user's prices.
struct PriceUnit {
  std::string currency = {};  // This is what the user typed, such as USD/h. It may be empty.
  bool hourly = false;        // Hourly prices are shown as amounts for a month.

  // Returns, for example, "1402" or "3.47".
  [[nodiscard]] std::string amount(double cost) const;
  // Returns, for example, "1402 USD a month", "$1402 a month" or "3.47 credits".
  [[nodiscard]] std::string text(double cost) const;
};

class PriceInput {
 public:
  // Adds --prices and --currency.
  void addFlags(CLI::App& app);
  [[nodiscard]] bool hasFile() const { return !path_.empty(); }
  [[nodiscard]] bool given() const { return hasFile() || !currency_.empty(); }

  // Call this before reading the cluster, so that a wrong file is reported at once.
  base::Status read();
  // Call this after read(). Without a file, it returns no prices.
  [[nodiscard]] base::Result<planning::NodePrices> of(
      const snapshot::ClusterObjects& objects) const;
  // The list is empty without a file.
  [[nodiscard]] const input::PriceList& list() const { return list_; }
  [[nodiscard]] PriceUnit unit() const;

 private:
  std::string path_;
  std::string currency_;
  input::PriceList list_;
};

}  // namespace stowage::kubectl
