// Running a program for its standard output, within limits. Any thread; no signal handlers.
#pragma once

#include <stop_token>
#include <string>
#include <utility>
#include <vector>

#include "base/clock.h"
#include "base/status.h"

namespace stowage::k8sclient {

struct ChildProcess {
  std::string command;  // looked up in $PATH unless it contains a '/'
  std::vector<std::string> args;
  std::vector<std::pair<std::string, std::string>> env;  // on top of our own environment
  bool share_stdin = false;                              // else standard input is empty
  bool share_terminal = false;  // it may open /dev/tty, even if standard input is empty
};

// Runs the program and returns its standard output if it exits with status 0. Unless it shares the
// terminal, it gets its own process group, which is killed together with it.
// Returns kNotFound if the program is missing, and kUnavailable if it fails. Returns kTimeout,
// kResourceExhausted or kCancelled if it was killed because of `timeout`, `max_output` or `stop`.
base::Result<std::string> runChild(const ChildProcess& child, base::Duration timeout,
                                   std::size_t max_output, const std::stop_token& stop);

}  // namespace stowage::k8sclient
