// DeviceSelector: a CEL expression over the variable `device`, as in DeviceClasses and
// ResourceClaims. Immutable once compiled. Source: k8s.io/dynamic-resource-allocation/cel, v0.37.3.
#pragma once

#include <cstdint>
#include <memory>
#include <string_view>

#include "base/status.h"
#include "kubeapi/resource_slices.h"

namespace stowage::cel {

class DeviceSelector {
 public:
  // The error names what is wrong, or the function that this evaluator lacks. Constants and
  // patterns have a limit of their own, and lower `steps` by what they took.
  static base::Result<DeviceSelector> compile(std::string_view expression,
                                              std::int64_t* steps = nullptr);

  // An error has the text that kube-scheduler puts behind "CEL runtime error: ". The evaluation
  // lowers `steps`; if they run out, they are negative and the result is an error.
  [[nodiscard]] base::Result<bool> matches(const base::Symbol& driver,
                                           const kubeapi::Device& device,
                                           std::int64_t& steps) const;

 private:
  struct Program;
  std::shared_ptr<const Program> program_;
};

}  // namespace stowage::cel
