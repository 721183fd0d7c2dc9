// The operator's command-line options with their defaults. Parsing never prints or exits.
#pragma once

#include <string>
#include <variant>

#include "program/common_options.h"

namespace stowage::operator_cmd {

struct Options : program::CommonOptions {
  Options() { secure_port = 8443; }
  std::string ns;  // The namespace to watch; empty means all.
  // The default for pod templates that set no schedulerName.
  std::string scheduler = "stowage-scheduler";
  std::string agent_image;  // the image that contains stowage-agent
  int workers = 4;          // groups that are reconciled in parallel
  int resync_seconds = 600;
  std::string hook_service_account;  // NAMESPACE:NAME; defaults to the operator's own account.
  double qps = 0;                    // 0 means that only API Priority and Fairness limits calls.
  int burst = 0;                     // 0 means twice `qps`.
  // These correspond to the leaderElection settings of kube-scheduler.
  int lease_seconds = 15;
  int renew_seconds = 10;
  int retry_seconds = 2;
};

std::variant<Options, program::EarlyExit> parseOptions(int argc, const char* const* argv);

// Returns the options in use as YAML, for /configz.
std::string optionsYaml(const Options& options);

}  // namespace stowage::operator_cmd
