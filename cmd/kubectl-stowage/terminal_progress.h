// Shows progress on one line of standard error, if that is a terminal. Each report replaces the
// previous one, and the destructor erases the line. It is not thread safe.
#pragma once

#include <fmt/format.h>
#include <unistd.h>

#include <cstdio>

#include "snapshot/progress.h"

namespace stowage::kubectl {

class TerminalProgress {
 public:
  TerminalProgress() = default;
  ~TerminalProgress() {
    if (shown_) std::fputs(kErase, stderr);
  }
  TerminalProgress(const TerminalProgress&) = delete;
  TerminalProgress& operator=(const TerminalProgress&) = delete;

  // The returned function must not outlive this object.
  snapshot::Progress report() {
    if (isatty(STDERR_FILENO) == 0) return {};
    return [this](std::string_view what, std::size_t done, std::size_t all) {
      shown_ = true;
      fmt::print(stderr, "{}{}: {}{}", kErase, what, done,
                 all == 0 ? "" : fmt::format(" of {}", all));
      std::fflush(stderr);
    };
  }

 private:
  static constexpr const char* kErase = "\r\033[K";
  bool shown_ = false;
};

}  // namespace stowage::kubectl
