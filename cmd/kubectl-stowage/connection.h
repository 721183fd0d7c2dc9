// Connection: what the command line says about the cluster, and as whom to ask it. Value type.
#pragma once

#include <optional>
#include <string>

#include "base/clock.h"
#include "k8sclient/config/overrides.h"

namespace stowage::kubectl {

struct Connection : k8sclient::ConfigOverrides {
  std::string ns;  // empty: of the context
  std::string kubeconfig;
  std::optional<base::Duration> request_timeout;  // nullopt: each request has its own
  int verbosity = 0;
  bool warnings_as_errors = false;
};

}  // namespace stowage::kubectl
