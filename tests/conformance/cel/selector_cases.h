// Generated selectors, each with a device.
#pragma once

#include <cstdint>
#include <string>

#include "kubeapi/resource_slices.h"

namespace stowage::conformance {

struct SelectorCase {
  std::string expression;
  std::string driver;
  kubeapi::Device device;
  std::string question;  // the same for tests/controlplane/oracle/cel
};

SelectorCase selectorCase(std::uint64_t seed, int minor);

}  // namespace stowage::conformance
