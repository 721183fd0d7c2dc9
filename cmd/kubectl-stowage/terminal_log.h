// Prints the libraries' warnings about the API server as sentences. The rest of the log, such as
// that of the simulated scheduler, appears only with -v. It is thread safe.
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
