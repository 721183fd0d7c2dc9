// ChildProcess runs a program under test and writes its output to a log file. The child never
// outlives the test: the destructor kills it, and the kernel does so if the test program dies. Not
// thread safe.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <optional>
#include <string>
#include <vector>

namespace stowage::testing {

struct CommandResult {
  int exit_code = -1;  // If a signal killed the program, this is 128 + the signal's number.
  std::string output;  // Standard output and standard error, combined.
};

class ChildProcess {
 public:
  // Starts `argv` with `extra_env` ("NAME=value") added; output is appended to `log_path`.
  // Ends the test program when the child cannot be started.
  ChildProcess(std::vector<std::string> argv, std::string log_path,
               std::vector<std::string> extra_env = {});
  ~ChildProcess();
  ChildProcess(const ChildProcess&) = delete;
  ChildProcess& operator=(const ChildProcess&) = delete;

  void signal(int number);
  // Returns the exit code (128 + the signal's number if killed), or nullopt if the child still runs
  // after `limit`.
  std::optional<int> waitExit(std::chrono::milliseconds limit);
  [[nodiscard]] bool running();
  [[nodiscard]] pid_t pid() const { return pid_; }
  [[nodiscard]] std::string log() const;

 private:
  pid_t pid_ = -1;
  std::string log_path_;
  std::optional<int> exit_code_;
};

// Runs a program to its end with `input` as its standard input.
CommandResult runCommand(const std::vector<std::string>& argv, const std::string& input = {},
                         std::chrono::seconds limit = std::chrono::seconds(120));

// Polls `condition` every `period` until it is true, and returns false after `limit`. Tests use
// this function whenever they wait for something outside the process.
template <typename Condition>
bool waitFor(Condition&& condition, std::chrono::milliseconds limit,
             std::chrono::milliseconds period = std::chrono::milliseconds(50));

// Sleeps between two polls. Only waitFor() should call this.
void pauseBetweenLooks(std::chrono::milliseconds period);

template <typename Condition>
bool waitFor(Condition&& condition, std::chrono::milliseconds limit,
             std::chrono::milliseconds period) {
  const auto deadline = std::chrono::steady_clock::now() + limit;
  while (!condition()) {
    if (std::chrono::steady_clock::now() >= deadline) return false;
    pauseBetweenLooks(period);
  }
  return true;
}

}  // namespace stowage::testing
