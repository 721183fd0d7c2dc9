// Arithmetic, comparisons and membership. Source: cel-go common/stdlib, v0.29.2.
#include <cmath>
#include <limits>

#include "cel/functions.h"

namespace stowage::cel {

namespace {

template <typename Number>
Value wholeArithmetic(char sign, Number a, Number b) {
  constexpr bool kSigned = std::is_signed_v<Number>;
  Number result = 0;
  bool overflow = false;
  if (sign == '+') {
    overflow = __builtin_add_overflow(a, b, &result);
  } else if (sign == '-') {
    overflow = __builtin_sub_overflow(a, b, &result);
  } else if (sign == '*') {
    overflow = __builtin_mul_overflow(a, b, &result);
  } else {
    if (b == 0) return ofError(sign == '/' ? "division by zero" : "modulus by zero");
    overflow = kSigned && a == std::numeric_limits<Number>::min() && b == static_cast<Number>(-1);
    if (!overflow) result = sign == '/' ? a / b : a % b;
  }
  if (overflow) return ofError(kSigned ? "integer overflow" : "unsigned integer overflow");
  return scalar(kSigned ? Kind::kInt : Kind::kUint, static_cast<std::int64_t>(result));
}

Value arithmetic(const Call& c) {
  const char sign = c.name[1];
  if (!c[0].isNumber() || (sign == '%' && c[0].is(Kind::kDouble))) return wrongReceiver(c);
  if (c[0].kind != c[1].kind) return noOverload();
  if (c[0].is(Kind::kInt)) return wholeArithmetic(sign, c[0].number, c[1].number);
  if (c[0].is(Kind::kUint)) return wholeArithmetic(sign, c[0].natural(), c[1].natural());
  const double a = c[0].real();
  const double b = c[1].real();
  if (sign == '+') return ofDouble(a + b);
  if (sign == '-') return ofDouble(a - b);
  return ofDouble(sign == '*' ? a * b : a / b);
}

Value negated(const Call& c) {
  if (c[0].is(Kind::kInt)) return wholeArithmetic<std::int64_t>('-', 0, c[0].number);
  if (c[0].is(Kind::kDouble)) return ofDouble(-c[0].real());
  return c[0].is(Kind::kBool) ? noOverload() : wrongReceiver(c);
}

Value ordered(const Call& c) {
  const Value& a = c[0];
  const Value& b = c[1];
  if (!a.isNumber() && !a.is(Kind::kString) && !a.is(Kind::kBool)) return wrongReceiver(c);
  if (a.isNumber() && (std::isnan(a.real()) || std::isnan(b.real()))) {
    return ofError("NaN values cannot be ordered");
  }
  if (a.isNumber() ? !b.isNumber() : a.kind != b.kind) return noOverload();
  const std::partial_ordering order =
      a.is(Kind::kString) ? a.text <=> b.text : compareNumbers(a, b);
  return ofBool(std::is_eq(order) ? c.name[2] == '=' : std::is_lt(order) == (c.name[1] == '<'));
}

Value unequal(const Call& c) {
  Value same = equals(c[0], c[1], c.budget);
  if (same.failed() && same.text != noOverload().text) return same;
  return ofBool(!same.isBool(true));
}

Value joinedLists(const Call& c) {
  if (!c[1].is(Kind::kList)) return noOverload();
  if (!c.budget.spend(c[0].items().size() + c[1].items().size())) return outOfSteps();
  std::vector<Value> items = c[0].items();
  items.insert(items.end(), c[1].items().begin(), c[1].items().end());
  return ofItems(Kind::kList, std::move(items));
}

Value isMember(const Call& c) {
  if (c[1].is(Kind::kMap))
    return ofBool(findKey(c[1].items(), c[0], c.budget) < c[1].items().size());
  if (!c[1].is(Kind::kList)) return noOverload();
  for (const Value& item : c[1].items()) {
    if (!c.budget.spend(0)) break;
    if (equals(c[0], item, c.budget).isBool(true)) return ofBool(true);
  }
  return ofBool(false);
}

Value placeInList(const Call& c) {
  const std::vector<Value>& items = c[0].items();
  for (std::size_t i = 0; i < items.size(); ++i) {
    const std::size_t at = c.name == "indexOf" ? i : items.size() - 1 - i;
    if (equals(items[at], c[1], c.budget).isBool(true)) return ofInt(at);
  }
  return ofInt(-1);
}

}  // namespace

Functions operatorFunctions() {
  return {
      {"_==_", "**", [](const Call& c) { return equals(c[0], c[1], c.budget); }},
      {"_!=_", "**", unequal},
      {"_<_", "**", ordered},
      {"_<=_", "**", ordered},
      {"_>_", "**", ordered},
      {"_>=_", "**", ordered},
      {"_in_", "**", isMember},
      {"_+_", "ss", [](const Call& c) { return ofText(std::string(c[0].text).append(c[1].text)); }},
      {"_+_", "l*", joinedLists},
      {"_+_", "**", arithmetic},
      {"_-_", "**", arithmetic},
      {"_*_", "**", arithmetic},
      {"_/_", "**", arithmetic},
      {"_%_", "**", arithmetic},
      {"-_", "*", negated},
      {"!_", "b", [](const Call& c) { return ofBool(c[0].number == 0); }},
      {"!_", "*", [](const Call&) { return noOverload(); }},
      // Strings have methods of these names, so the parser could not refuse them.
      {"indexOf", ".l*", placeInList},
      {"lastIndexOf", ".l*", placeInList},
  };
}

}  // namespace stowage::cel
