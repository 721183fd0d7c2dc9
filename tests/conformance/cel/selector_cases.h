// Generates CEL device selectors, each with a device to evaluate it on.
#pragma once

#include <cstdint>
#include <string>

#include "kubeapi/resource_slices.h"

namespace stowage::conformance {

struct SelectorCase {
  std::string expression;
  std::string driver;
  kubeapi::Device device;
  std::string question;  // This case, encoded for tests/controlplane/oracle/cel.
};

SelectorCase selectorCase(std::uint64_t seed, int minor);

}  // namespace stowage::conformance
