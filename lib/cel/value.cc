#include "cel/value.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <utility>

#include "base/utf8.h"
#include "cel/quantities.h"
#include "cel/semver.h"

namespace stowage::cel {

namespace {

Value owning(Kind kind, std::string text) {
  auto data = std::make_shared<const std::string>(std::move(text));
  Value value = borrowed(kind, *data);
  value.data = std::move(data);
  return value;
}

std::string printedDouble(double value) {
  if (std::isnan(value)) return "NaN";
  if (std::isinf(value)) return value > 0 ? "+Inf" : "-Inf";
  const bool fixed = value == 0 || (std::abs(value) >= 1e-4 && std::abs(value) < 1e6);
  const auto format = fixed ? std::chars_format::fixed : std::chars_format::scientific;
  std::array<char, 40> text{};
  return {text.data(), std::to_chars(text.data(), text.data() + text.size(), value, format).ptr};
}

// As upstream, items that cannot be compared count as equal.
Value equalItems(const Value& a, const Value& b, Budget& budget) {
  const std::vector<Value>& left = a.items();
  const std::vector<Value>& right = b.items();
  if (left.size() != right.size()) return ofBool(false);
  for (std::size_t i = 0; i < left.size() && budget.spend(0); ++i) {
    const std::size_t j = a.is(Kind::kMap) ? findKey(right, left[i++], budget) + 1 : i;
    if (j >= right.size()) return ofBool(false);
    Value same = equals(left[i], right[j], budget);
    if (a.is(Kind::kOptional) || !(same.isBool(true) || same.text == noOverload().text))
      return same;
  }
  return ofBool(true);
}

}  // namespace

double Value::real() const {
  if (is(Kind::kDouble)) return std::bit_cast<double>(number);
  return is(Kind::kUint) ? static_cast<double>(natural()) : static_cast<double>(number);
}

Value ofError(std::string text) { return owning(Kind::kError, std::move(text)); }

Value tooLarge() {
  return ofError(fmt::format("a value exceeds the limits of {} bytes, {} items and {} levels",
                             kMaxStringBytes, kMaxItems, kMaxValueDepth));
}

Value ofText(std::string text, Kind kind) {
  return text.size() > kMaxStringBytes ? tooLarge() : owning(kind, std::move(text));
}

Value ofItems(Kind kind, std::vector<Value> items) {
  Value value = scalar(kind, 0);
  for (const Value& item : items) value.depth = std::max(value.depth, item.depth + 1);
  if (value.depth > kMaxValueDepth || items.size() > kMaxItems) return tooLarge();
  value.data = std::make_shared<const std::vector<Value>>(std::move(items));
  return value;
}

Value ofOptional(const Value& value) {
  return value.failed() ? value : ofItems(Kind::kOptional, {value});
}

Value emptyOptional() { return ofItems(Kind::kOptional, {}); }

std::string_view typeName(const Value& value) {
  switch (value.kind) {
    case Kind::kNull:
      return "null_type";
    case Kind::kBool:
      return "bool";
    case Kind::kInt:
      return "int";
    case Kind::kUint:
      return "uint";
    case Kind::kDouble:
      return "double";
    case Kind::kString:
      return "string";
    case Kind::kList:
      return "list";
    case Kind::kMap:
    case Kind::kDevicePart:
      return "map";
    case Kind::kOptional:
      return "optional_type";
    case Kind::kType:
      return "type";
    case Kind::kQuantity:
      return "kubernetes.Quantity";
    case Kind::kSemver:
      return "kubernetes.Semver";
    case Kind::kCidr:
      return "net.CIDR";
    case Kind::kError:
      break;
  }
  return "error";
}

std::string goType(const Value& value) {
  if (value.is(Kind::kSemver)) return "cel.Semver";
  if (value.is(Kind::kQuantity)) return "cel.Quantity";
  if (value.is(Kind::kCidr)) return "cel.CIDR";
  const std::string_view name = typeName(value);
  return fmt::format("types.{:c}{}", name[0] - 'a' + 'A', name.substr(1, name.find('_') - 1));
}

std::string printed(const Value& value) {
  switch (value.kind) {
    case Kind::kBool:
      return value.number != 0 ? "true" : "false";
    case Kind::kInt:
      return std::to_string(value.number);
    case Kind::kUint:
      return std::to_string(value.natural());
    case Kind::kDouble:
      return printedDouble(value.real());
    case Kind::kString:
    case Kind::kSemver:
    case Kind::kType:
      return std::string(value.text);
    default:
      return std::string(typeName(value));
  }
}

std::string inQuotes(std::string_view text, bool controls) {
  std::string out = "\"";
  while (!text.empty()) {
    const base::Utf8Character next = base::firstCharacter(text);
    const std::uint32_t code = next.code;
    const std::size_t length = std::max<std::size_t>(next.length, 1);
    const std::size_t escape = std::string_view("\a\b\f\n\r\t\v\\\"").find(text[0]);
    if (escape != std::string_view::npos) {
      out += {'\\', "abfnrtv\\\""[escape]};
    } else if (controls && (base::isInvisible(code) || code == 0xa0)) {
      out += code < 0x80 ? fmt::format("\\x{:02x}", code) : fmt::format("\\u{:04x}", code);
    } else {
      out += text.substr(0, length);
    }
    text.remove_prefix(length);
  }
  return out + '"';
}

std::partial_ordering compareNumbers(const Value& a, const Value& b) {
  if (a.is(Kind::kDouble) || b.is(Kind::kDouble)) return a.real() <=> b.real();
  const auto key = [](const Value& v) {
    return std::pair(v.is(Kind::kUint) || v.number >= 0, v.natural());
  };
  return key(a) <=> key(b);
}

Value equals(const Value& a, const Value& b, Budget& budget) {
  if (!budget.spend(1 + a.text.size() / 256)) return outOfSteps();
  if (a.failed() || b.failed()) return a.failed() ? a : b;
  if (a.isNumber() && b.isNumber()) return ofBool(std::is_eq(compareNumbers(a, b)));
  if (a.kind != b.kind) {
    const bool strict = a.is(Kind::kQuantity) || a.is(Kind::kSemver) || a.is(Kind::kCidr);
    return strict && !b.is(Kind::kNull) ? noOverload() : ofBool(false);
  }
  switch (a.kind) {
    case Kind::kQuantity:
      return equalQuantities(a, b);
    case Kind::kSemver:
      return ofBool(compareSemvers(a, b, budget) == 0);
    case Kind::kList:
    case Kind::kMap:
    case Kind::kOptional:
      return equalItems(a, b, budget);
    default:
      return ofBool(a.number == b.number && a.text == b.text);
  }
}

std::size_t findKey(const std::vector<Value>& items, const Value& key, Budget& budget) {
  for (std::size_t i = 0; i < items.size() && budget.spend(0); i += 2) {
    // Looking up a double finds an equal integer key, but an integer never finds a double key.
    const bool findable = !items[i].is(Kind::kDouble) || key.is(Kind::kDouble);
    if (equals(items[i], key, budget).isBool(true) && findable) return i;
  }
  return items.size();
}

}  // namespace stowage::cel
