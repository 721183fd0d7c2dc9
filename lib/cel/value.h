// Value: what an expression gives, errors included. Immutable and cheap to copy.
// Source: cel-go common/types, v0.29.2.
#pragma once

#include <bit>
#include <compare>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "cel/budget.h"

namespace stowage::cel {

// The letters are those of the signatures in the function table.
enum class Kind : char {
  kError = 'e',
  kNull = 'n',
  kBool = 'b',
  kInt = 'i',
  kUint = 'u',
  kDouble = 'd',
  kString = 's',
  kList = 'l',
  kMap = 'm',
  kOptional = 'o',
  kType = 't',
  kQuantity = 'q',
  kSemver = 'v',
  kCidr = 'c',        // `text`: the bytes of the address; `number`: the length of the prefix
  kDevicePart = 'p',  // a map that is not built yet (device_value.h)
};

// Where a map comes from. In kDomains, a missing key gives an empty map.
enum class Origin : std::uint8_t { kExpression, kDevice, kDomains };

struct Value {
  Kind kind = Kind::kNull;
  Origin origin = Origin::kExpression;
  int depth = 0;
  std::int64_t number = 0;  // also the bits of a uint or double
  std::string_view text;    // in `data`, in the device or in a literal of C++
  std::shared_ptr<const void> data;

  [[nodiscard]] bool is(Kind other) const { return kind == other; }
  [[nodiscard]] bool failed() const { return is(Kind::kError); }
  [[nodiscard]] bool isBool(bool value) const { return is(Kind::kBool) && (number != 0) == value; }
  [[nodiscard]] bool isNumber() const {
    return is(Kind::kInt) || is(Kind::kUint) || is(Kind::kDouble);
  }
  [[nodiscard]] std::uint64_t natural() const { return static_cast<std::uint64_t>(number); }
  [[nodiscard]] double real() const;  // of any number
  // kList; kOptional: none or one; kMap: keys and values in turn.
  [[nodiscard]] const std::vector<Value>& items() const {
    return *static_cast<const std::vector<Value>*>(data.get());
  }
};

inline Value scalar(Kind kind, std::int64_t number) { return {kind, {}, 0, number, {}, {}}; }
inline Value ofBool(bool value) { return scalar(Kind::kBool, value ? 1 : 0); }
inline Value ofInt(std::int64_t value) { return scalar(Kind::kInt, value); }
inline Value ofUint(std::uint64_t value) {
  return scalar(Kind::kUint, static_cast<std::int64_t>(value));
}
inline Value ofDouble(double value) {
  return scalar(Kind::kDouble, std::bit_cast<std::int64_t>(value));
}
// `text` must outlive the evaluation.
inline Value borrowed(Kind kind, std::string_view text) { return {kind, {}, 0, 0, text, {}}; }
inline Value noOverload() { return borrowed(Kind::kError, "no such overload"); }
inline Value outOfSteps() {
  return borrowed(Kind::kError, "operation cancelled: actual cost limit exceeded");
}
Value ofError(std::string text);
Value tooLarge();
// These give an error for a value beyond the limits.
Value ofText(std::string text, Kind kind = Kind::kString);
Value ofItems(Kind kind, std::vector<Value> items);
// An error stays an error.
Value ofOptional(const Value& value);
Value emptyOptional();

std::string_view typeName(const Value& value);
// For messages: Go's %T and %v of a scalar.
std::string goType(const Value& value);
std::string printed(const Value& value);
// With `controls`, Go's %q; without, strings.quote().
std::string inQuotes(std::string_view text, bool controls = true);

std::partial_ordering compareNumbers(const Value& a, const Value& b);
// A bool, or an error.
Value equals(const Value& a, const Value& b, Budget& budget);
// Returns the index of `key` in the items of a map, or items.size() if it is absent.
std::size_t findKey(const std::vector<Value>& items, const Value& key, Budget& budget);

}  // namespace stowage::cel
