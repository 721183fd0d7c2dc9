// The operator's command-line options with their defaults. Parsing never prints or exits.
#pragma once

#include <string>
#include <variant>

#include "program/common_options.h"

namespace stowage::operator_cmd {

struct Options : program::CommonOptions {
  Options() { secure_port = 8443; }
  std::string ns;                               // only groups of this namespace; empty: of all
  std::string scheduler = "stowage-scheduler";  // for templates without a schedulerName
  std::string agent_image;                      // the image that contains stowage-agent
  int workers = 4;                              // groups that are reconciled in parallel
  int resync_seconds = 600;
  std::string hook_service_account;  // NAMESPACE:NAME; empty: the operator's own
  double qps = 0;                    // 0: no limit, the server's priority and fairness decides
  int burst = 0;                     // 0: twice qps
  // These correspond to the leaderElection settings of kube-scheduler.
  int lease_seconds = 15;
  int renew_seconds = 10;
  int retry_seconds = 2;
};

std::variant<Options, program::EarlyExit> parseOptions(int argc, const char* const* argv);

// The options in use, as YAML, for /configz.
std::string optionsYaml(const Options& options);

}  // namespace stowage::operator_cmd
