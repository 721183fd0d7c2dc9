// The tree of an expression, and the three passes over it.
#pragma once

#include "base/status.h"
#include "cel/device_value.h"
#include "cel/functions.h"

namespace stowage::cel {

enum class Op : std::uint8_t {
  kConstant,
  kName,
  kField,  // children: operand, key
  kIndex,  // likewise
  kCall,
  kAnd,  // two children or more
  kOr,
  kConditional,
  kList,
  kMap,  // keys and values in turn
  // Only resolve() makes these:
  kDevice,
  kVariable,  // `value`: how many variables lie between this use and its own
  kHas,
  kMatches,  // `value`: the compiled pattern
  kFind,     // likewise
  kInConstants,
  kOrOptional,
  kOrValue,
  // The first child gives the values of a variable that the others see:
  kBind,
  kOptMap,
  kOptFlatMap,
  kAll,
  kExists,
  kExistsPair,  // two variables: the index or key, and the value
  kExistsOne,
  kFilter,
  kTransform,
};

struct Node {
  Op op = Op::kConstant;
  bool method = false;         // kCall: the first child is the receiver
  bool optional = false;       // a.?b, a[?b]
  bool optional_item = false;  // [?this], {?key: this}
  int depth = 0;
  std::string name;
  Value value;
  Functions overloads;
  std::vector<Node> children;
};

base::Result<Node> parse(std::string_view expression);
// Finds variables, macros and functions by their names, and computes constants. Checks no types.
base::Status resolve(Node& root, std::int64_t* steps);
Value evaluate(const Node& root, const DeviceValue& device, Budget& budget);

}  // namespace stowage::cel
