// "...".format([...]), without the clause %e. Source: cel-go ext/formatting.go, v0.29.2.
#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "base/parse_number.h"
#include "cel/functions.h"

namespace stowage::cel {

namespace {

constexpr int kDefaultPrecision = 6;
constexpr int kMaxPrecision = 100;

Value clauseError(std::string_view rule, const Value& given) {
  return ofError(fmt::format("error during formatting: {}, was given {}", rule, typeName(given)));
}

Value asText(const Value& value, Budget& budget);

// An item of a list or a map, as CEL writes it.
Value asLiteral(const Value& value, Budget& budget) {
  if (value.is(Kind::kString)) return ofText(inQuotes(value.text));
  if (value.is(Kind::kList) || value.is(Kind::kMap)) return asText(value, budget);
  if (!value.is(Kind::kDouble)) {
    Value text = asText(value, budget);
    if (!text.failed()) return text;
    return ofError(
        fmt::format("error during formatting: no formatting function for {}", typeName(value)));
  }
  return ofText(std::isfinite(value.real()) ? fmt::format("{:.6f}", value.real())
                                            : inQuotes(printed(value)));
}

Value aggregateAsText(const Value& value, Budget& budget) {
  const bool map = value.is(Kind::kMap);
  std::vector<std::pair<std::string, std::string>> entries;
  for (std::size_t i = 0; i < value.items().size(); ++i) {
    Value item = asLiteral(value.items()[i], budget);
    if (!budget.spend(4 + item.text.size() / 8)) return outOfSteps();
    if (item.failed()) return item;
    if (map && i % 2 == 1) {
      entries.back().second = ":" + std::string(item.text);
    } else {
      entries.emplace_back(item.text, "");
    }
  }
  if (map) std::ranges::sort(entries);
  std::string text;
  for (const auto& [first, second] : entries)
    text.append(text.empty() ? "" : ", ").append(first).append(second);
  return ofText(map ? "{" + text + "}" : "[" + text + "]");
}

Value asText(const Value& value, Budget& budget) {
  if (value.is(Kind::kList) || value.is(Kind::kMap)) return aggregateAsText(value, budget);
  if (value.is(Kind::kNull)) return ofText("null");
  if (value.isNumber() || value.is(Kind::kBool) || value.is(Kind::kString) || value.is(Kind::kType))
    return ofText(printed(value));
  return clauseError(
      "string clause can only be used on strings, bools, bytes, ints, doubles, maps, lists, types, "
      "durations, and timestamps",
      value);
}

// Upstream prints it for the locale en_US.
Value asFixedPoint(const Value& value, int precision) {
  if (!value.is(Kind::kDouble))
    return clauseError("fixed-point clause can only be used on doubles", value);
  if (std::isnan(value.real())) return ofText("NaN");
  const std::string sign = value.real() < 0 ? "-" : "";
  if (std::isinf(value.real())) return ofText(sign + "∞");
  std::string digits = fmt::format("{:.{}f}", std::abs(value.real()), precision);
  for (std::size_t at = std::min(digits.find('.'), digits.size()); at > 3; at -= 3)
    digits.insert(at - 3, ",");
  return ofText(sign + digits);
}

Value inBase(char clause, const Value& value) {
  const std::string format = fmt::format("{{:{}}}", clause);
  const bool hex = clause == 'x' || clause == 'X';
  if (value.is(Kind::kInt) || (value.is(Kind::kBool) && clause == 'b'))
    return ofText(fmt::format(fmt::runtime(format), value.number));
  if (value.is(Kind::kUint)) return ofText(fmt::format(fmt::runtime(format), value.natural()));
  if (value.is(Kind::kString) && hex) {
    const std::string_view digits = clause == 'x' ? "0123456789abcdef" : "0123456789ABCDEF";
    std::string text;
    for (const unsigned char byte : value.text) text += {digits[byte / 16], digits[byte % 16]};
    return ofText(std::move(text));
  }
  if (hex)
    return clauseError("only integers, byte buffers, and strings can be formatted as hex", value);
  if (clause == 'b')
    return clauseError("only integers and bools can be formatted as binary", value);
  return clauseError(clause == 'd' ? "decimal clause can only be used on integers"
                                   : "octal clause can only be used on integers",
                     value);
}

// Takes the clause from `rest`, which begins behind its "%".
Value formatClause(std::string_view& rest, const Value& value, Budget& budget) {
  int precision = kDefaultPrecision;
  if (rest.starts_with('.')) {
    const std::size_t end = rest.find_first_not_of("0123456789", 1);
    const auto given = base::parseNumber<int>(rest.substr(1, end - 1));
    if (end == std::string_view::npos || !given || *given > kMaxPrecision)
      return ofError("could not parse formatting clause: error while parsing precision");
    precision = *given;
    rest.remove_prefix(end);
  }
  const char clause = rest.front();
  rest.remove_prefix(1);
  if (clause == 's') return asText(value, budget);
  if (clause == 'f') return asFixedPoint(value, precision);
  if (clause == 'e') return ofError("Stowage does not support the formatting clause %e");
  if (std::string_view("dbxXo").find(clause) != std::string_view::npos)
    return inBase(clause, value);
  return ofError(fmt::format(
      R"(could not parse formatting clause: unrecognized formatting clause "{}")", clause));
}

Value formatted(const Call& c) {
  std::string text;
  std::string_view rest = c[0].text;
  for (std::size_t next = 0, at = 0; (at = rest.find('%')) != std::string_view::npos;) {
    text += rest.substr(0, at);
    rest.remove_prefix(at + 1);
    if (rest.starts_with('%')) {
      text += '%';
      rest.remove_prefix(1);
      continue;
    }
    if (next == c[1].items().size()) return ofError(fmt::format("index {} out of range", next));
    if (rest.empty()) return ofError("unexpected end of string");
    Value part = formatClause(rest, c[1].items()[next++], c.budget);
    if (!c.budget.spend(8 + part.text.size() / 8)) return outOfSteps();
    if (part.failed()) return part;
    text += part.text;
    if (text.size() > kMaxStringBytes) return tooLarge();
  }
  return ofText(text.append(rest));
}

}  // namespace

Functions formatFunctions() { return {{"format", ".sl", formatted}}; }

}  // namespace stowage::cel
