// The command-line options of stowage-agent. Parsing never prints or exits.
#pragma once

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include "program/common_options.h"

namespace stowage::agent {

inline constexpr const char* kProgram = "stowage-agent";

struct Options : program::CommonOptions {
  enum class Mode : std::uint8_t { kInstall, kServe, kPreStop };
  Mode mode = Mode::kServe;
  std::string pod_dir = "/stowage/pod";

  std::string install_dir;

  std::string listen = "0.0.0.0:7070";
  std::string api_dir = "/stowage/api";
  std::string state_dir = "/stowage/bin";

  int timeout_seconds = 20;
  // These fields describe the user's original preStop hook, which runs after the wait. At most one
  // of them is set.
  std::vector<std::string> then_command;
  std::int64_t then_sleep_seconds = 0;
  std::string then_http_get;
};

std::variant<Options, program::EarlyExit> parseOptions(int argc, const char* const* argv);

}  // namespace stowage::agent
