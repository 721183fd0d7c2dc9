// TerminalLog: what a person needs of the libraries' log, as sentences. The rest, such as the log
// of the simulated scheduler, appears only with -v. Thread safe.
#pragma once

#include "base/log.h"

namespace stowage::kubectl {

class TerminalLog final : public base::Logger {
 public:
  void write(base::LogLevel level, std::string_view message, base::LogFields fields) override;
  [[nodiscard]] bool enabled(base::LogLevel level) const override {
    return level <= base::LogLevel::kWarn;
  }
};

}  // namespace stowage::kubectl
