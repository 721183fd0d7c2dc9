// Conversions between types, and to and from optionals. Source: cel-go common/types, v0.29.2.
#include <cmath>
#include <cstdlib>

#include "base/parse_number.h"
#include "base/text.h"
#include "cel/functions.h"

namespace stowage::cel {

namespace {

Value notConvertible(const Call& c) {
  return ofError("type conversion error from 'string' to '" + std::string(c.name) + "'");
}

Value toInt(const Call& c) {
  const Value& from = c[0];
  if (from.is(Kind::kString)) {
    const auto number = base::parseGoInt(from.text);
    return number ? ofInt(*number) : notConvertible(c);
  }
  if (from.is(Kind::kDouble) && std::abs(from.real()) < 0x1p63)
    return ofInt(static_cast<std::int64_t>(from.real()));
  if (from.is(Kind::kInt) || (from.is(Kind::kUint) && from.number >= 0)) return ofInt(from.number);
  return from.isNumber() ? ofError("integer overflow") : wrongArguments(c);
}

Value toUint(const Call& c) {
  const Value& from = c[0];
  if (from.is(Kind::kString)) {
    const auto number = base::parseNumber<std::uint64_t>(from.text);
    return number ? ofUint(*number) : notConvertible(c);
  }
  if (from.is(Kind::kDouble) && from.real() >= 0 && from.real() < 0x1p64) {
    return ofUint(static_cast<std::uint64_t>(from.real()));
  }
  if (from.is(Kind::kUint) || (from.is(Kind::kInt) && from.number >= 0))
    return ofUint(from.natural());
  return from.isNumber() ? ofError("unsigned integer overflow") : wrongArguments(c);
}

// Go allows an underscore between two digits.
std::string withoutSeparators(const std::string& text) {
  const std::string_view digits =
      text.find('x') == std::string::npos ? "0123456789" : "0123456789abcdef";
  const auto digit = [&](std::size_t at) {
    return digits.find(text[at]) != std::string_view::npos;
  };
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const bool separates =
        text[i] == '_' && i > 0 && (digit(i - 1) || text[i - 1] == 'x') && digit(i + 1);
    if (!separates) out += text[i];
  }
  return out;
}

Value toDouble(const Call& c) {
  if (c[0].isNumber()) return ofDouble(c[0].real());
  if (!c[0].is(Kind::kString)) return wrongArguments(c);
  c.budget.spend(3 + c[0].text.size() / 4);
  const std::string text = withoutSeparators(base::lowerCase(c[0].text));
  const auto has = [&](char letter) { return text.find(letter) != std::string::npos; };
  char* end = nullptr;
  const double number = std::strtod(text.c_str(), &end);
  // Go's parser accepts fewer spellings of a number than C's.
  if (text.empty() || text[0] <= ' ' || end != text.c_str() + text.size() || has('x') != has('p') ||
      (std::isinf(number) && !has('i')) || (std::isnan(number) && text != "nan")) {
    return notConvertible(c);
  }
  return ofDouble(number);
}

Value textToBool(const Call& c) {
  for (const char* text : {"1", "t", "T", "true", "True", "TRUE"}) {
    if (c[0].text == text) return ofBool(true);
  }
  for (const char* text : {"0", "f", "F", "false", "False", "FALSE"}) {
    if (c[0].text == text) return ofBool(false);
  }
  return notConvertible(c);
}

Value toText(const Call& c) {
  return c[0].isNumber() || c[0].is(Kind::kBool) ? ofText(printed(c[0])) : wrongArguments(c);
}

Value unchanged(const Call& c) { return c[0]; }

Value unlessZero(const Call& c) {
  const Value& value = c[0];
  bool zero = value.is(Kind::kNull) || value.isBool(false);
  if (value.isNumber()) zero = value.real() == 0;
  if (value.is(Kind::kString)) zero = value.text.empty();
  if (value.is(Kind::kList) || value.is(Kind::kMap))
    zero = value.items().empty() && value.origin != Origin::kDomains;
  return zero ? emptyOptional() : ofOptional(value);
}

Value heldValue(const Call& c) {
  return c[0].items().empty() ? ofError("optional.none() dereference") : c[0].items()[0];
}

}  // namespace

Functions conversionFunctions() {
  return {
      {"int", "*", toInt},
      {"uint", "*", toUint},
      {"double", "*", toDouble},
      {"bool", "b", unchanged},
      {"bool", "s", textToBool},
      {"string", "s", unchanged},
      {"string", "*", toText},
      {"dyn", "*", unchanged},
      {"type", "*", [](const Call& c) { return borrowed(Kind::kType, typeName(c[0])); }},
      {"optional.of", "*", [](const Call& c) { return ofOptional(c[0]); }},
      {"optional.ofNonZeroValue", "*", unlessZero},
      {"optional.none", "", [](const Call&) { return emptyOptional(); }},
      {"hasValue", ".o", [](const Call& c) { return ofBool(!c[0].items().empty()); }},
      {"value", ".o", heldValue},
  };
}

}  // namespace stowage::cel
