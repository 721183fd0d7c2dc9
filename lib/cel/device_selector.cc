#include "cel/device_selector.h"

#include "cel/tree.h"

namespace stowage::cel {

namespace {

std::string whyNoBool(const Value& value) {
  const std::string type(typeName(value));
  std::string reason = "type conversion error from '" + type + "' to 'bool'";
  if (value.is(Kind::kInt)) reason = "unsupported type conversion from 'int' to bool";
  if (value.is(Kind::kString)) reason = "unsupported native conversion from string to 'bool'";
  if (value.is(Kind::kSemver)) reason = "type conversion error from 'Semver' to 'bool'";
  return "CEL result of type " + type + " could not be converted to bool: " + reason;
}

}  // namespace

struct DeviceSelector::Program {
  Node root;
};

base::Result<DeviceSelector> DeviceSelector::compile(std::string_view expression,
                                                     std::int64_t* steps) {
  auto root = parse(expression);
  if (!root) return base::fail(root.error());
  if (auto status = resolve(*root, steps); !status.ok()) return base::fail(std::move(status));
  DeviceSelector selector;
  selector.program_ = std::make_shared<const Program>(Program{std::move(*root)});
  return selector;
}

base::Result<bool> DeviceSelector::matches(const base::Symbol& driver,
                                           const kubeapi::Device& device,
                                           std::int64_t& steps) const {
  Budget budget{steps};
  const Value result = evaluate(program_->root, {driver.view(), &device}, budget);
  steps = budget.steps;
  if (result.is(Kind::kBool)) return result.isBool(true);
  std::string message = result.failed() ? std::string(result.text) : whyNoBool(result);
  if (message.find("no such key:") != std::string::npos) {
    message +=
        ". consider using CEL optional chaining (.? followed by orValue()) or guarding the check "
        "with has() for optional fields";
  }
  return base::fail(steps < 0 ? base::Code::kResourceExhausted : base::Code::kInvalidArgument,
                    std::move(message));
}

}  // namespace stowage::cel
