#include "program/process.h"

#include <malloc.h>

#include <cstdio>
#include <cstdlib>
#include <sstream>

#include "base/log.h"
#include "base/one_line.h"

namespace stowage::program {

namespace {

// This limit exceeds the API server's message for an object with many validation errors.
constexpr std::size_t kLongestLine = 4096;

}  // namespace

int complain(const std::string& program, const std::string& message, int code) {
  base::finishLogging();
  std::fprintf(stderr, "%s: %s\n", program.c_str(), base::oneLine(message, kLongestLine).c_str());
  return code;
}

int complainOfFile(const std::string& program, const std::string& problems, int code) {
  std::string lines;
  std::istringstream all(problems);
  for (std::string line; std::getline(all, line);)
    lines += base::oneLine(line, kLongestLine) + "\n";
  base::finishLogging();
  std::fprintf(stderr, "%s: %s", program.c_str(), lines.c_str());
  return code;
}

void shareOneHeap() {
#ifdef M_ARENA_MAX
  mallopt(M_ARENA_MAX, 1);
#endif
}

sigset_t blockSignals(bool reloads) {
  std::signal(SIGPIPE, SIG_IGN);
  sigset_t set;
  sigemptyset(&set);
  sigaddset(&set, SIGTERM);
  sigaddset(&set, SIGINT);
  if (reloads) sigaddset(&set, SIGHUP);
  pthread_sigmask(SIG_BLOCK, &set, nullptr);
  return set;
}

void setUpLogging(const CommonOptions& options) {
  base::setUpLogging(
      options.logging_format == "json" ? base::LogFormat::kJson : base::LogFormat::kText,
      options.verbosity);
}

int serve(const std::string& program, Service& service, const sigset_t& signals) {
  // After the lease is lost another instance leads, so this one must send no more requests. The
  // elector has logged it, and the log itself may be what hangs.
  const auto lost = [] {
    base::finishLogging();
    std::_Exit(1);
  };
  if (base::Status started = service.start(lost); !started.ok()) {
    // Exit with 2 for an invalid flag, and with 1 for a failure that the next start may not have.
    const int code = started.code() == base::Code::kInvalidArgument ? 2 : 1;
    complain(program, started.message(), code);
    service.stop();
    return code;
  }
  int received = 0;
  while (sigwait(&signals, &received) == 0 && received == SIGHUP) service.reload();
  base::log().info("stopping", {{"signal", received == SIGINT ? "SIGINT" : "SIGTERM"}});
  service.stop();
  base::log().info("stopped");
  return 0;
}

void leave(int code) {
  base::finishLogging();
  std::fflush(stdout);  // standard error has no buffer
  std::_Exit(code);
}

}  // namespace stowage::program
