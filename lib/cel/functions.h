// The table of functions and operators whose arguments are all evaluated first.
#pragma once

#include <span>

#include "cel/value.h"

namespace stowage::cel {

inline constexpr std::size_t kMaxArguments = 4;

struct Call {
  std::string_view name;
  std::span<const Value> arguments;  // the receiver first; no errors
  Budget& budget;  // The caller charges for one pass over the string arguments and over the result.

  const Value& operator[](std::size_t index) const { return arguments[index]; }
  [[nodiscard]] bool has(std::size_t index) const { return index < arguments.size(); }
};

struct Function {
  std::string_view name;
  // A letter of Kind for each argument, or * for any. That of a method begins with a dot.
  std::string_view signature;
  Value (*run)(const Call&);
};
using Functions = std::vector<Function>;

// The parts of the table.
Functions operatorFunctions();
Functions conversionFunctions();
Functions stringFunctions();
Functions regexFunctions();
Functions quantityFunctions();
Functions semverFunctions();
Functions cidrFunctions();
Functions listFunctions();
Functions formatFunctions();

// Empty if there is no such function.
Functions overloadsOf(std::string_view name, bool method, std::size_t arguments);
Value dispatch(const Functions& overloads, const Call& call);

// The error of a call that fits no signature.
Value wrongArguments(const Call& call);
// The error of a standard function whose first argument has the wrong type.
Value wrongReceiver(const Call& call);

}  // namespace stowage::cel
