// The flags that select the cluster and the user's identity. It is a plain value.
#pragma once

#include <optional>
#include <string>

#include "base/clock.h"
#include "k8sclient/config/overrides.h"

namespace stowage::kubectl {

struct Connection : k8sclient::ConfigOverrides {
  std::string ns;  // If it is empty, the namespace of the context applies.
  std::string kubeconfig;
  // If it is absent, each request uses its own default timeout.
  std::optional<base::Duration> request_timeout;
  int verbosity = 0;
  bool warnings_as_errors = false;
};

}  // namespace stowage::kubectl
