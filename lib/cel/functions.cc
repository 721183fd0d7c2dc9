#include "cel/functions.h"

#include <algorithm>

namespace stowage::cel {

Functions overloadsOf(std::string_view name, bool method, std::size_t arguments) {
  static const std::vector<Functions> table = {
      operatorFunctions(), conversionFunctions(), stringFunctions(),
      regexFunctions(),    quantityFunctions(),   semverFunctions(),
      cidrFunctions(),     listFunctions(),       formatFunctions()};
  Functions found;
  for (const Functions& part : table) {
    for (Function function : part) {
      if (function.name != name || function.signature.starts_with('.') != method) continue;
      if (method) function.signature.remove_prefix(1);
      if (function.signature.size() == arguments) found.push_back(function);
    }
  }
  return found;
}

Value dispatch(const Functions& overloads, const Call& call) {
  std::size_t bytes = 0;
  for (const Value& argument : call.arguments) bytes += argument.text.size();
  if (!call.budget.spend(bytes / 16)) return outOfSteps();
  const auto fits = [](char letter, const Value& value) {
    return letter == '*' || letter == static_cast<char>(value.kind);
  };
  const auto function = std::ranges::find_if(overloads, [&](const Function& overload) {
    return std::ranges::equal(overload.signature, call.arguments, fits);
  });
  Value result = function == overloads.end() ? wrongArguments(call) : function->run(call);
  if (result.data) call.budget.spend(2 + result.text.size() / 16);
  return result;
}

Value wrongArguments(const Call& call) {
  std::string types;
  for (const Value& argument : call.arguments) {
    types.append(types.empty() ? "" : ", ").append(typeName(argument));
  }
  return ofError("no such overload: " + std::string(call.name) + "(" + types + ")");
}

Value wrongReceiver(const Call& call) {
  if (call[0].is(Kind::kString)) return noOverload();
  return ofError("no such overload: " + std::string(call.name));
}

}  // namespace stowage::cel
