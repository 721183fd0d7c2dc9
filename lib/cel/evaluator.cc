// Walks the tree. Of several errors it reports the one that cel-go's interpreter (v0.29.2) reports.
#include <cmath>
#include <utility>

#include "cel/regex.h"
#include "cel/tree.h"

namespace stowage::cel {

namespace {

// Upstream's Go code panics on a version as a key, and && and || cannot undo that error.
constexpr std::string_view kPanic =
    "internal error: runtime error: hash of unhashable type cel.Semver";

Value boolOrError(const Value& value) {
  return value.is(Kind::kBool) || value.failed() ? value : noOverload();
}

// One term of && or ||. True if it decides, which also undoes an earlier error.
bool decides(const Value& term, bool deciding, Value& result) {
  if (term.isBool(deciding) || !result.failed()) result = boolOrError(term);
  return result.isBool(deciding);
}

std::optional<Value> itemAt(const std::vector<Value>& items, const Value& index) {
  if (!index.isNumber())
    return ofError("unsupported index type '" + std::string(typeName(index)) + "' in list");
  const double place = index.real();
  const bool whole = index.is(Kind::kDouble)
                         ? place == std::trunc(place) && std::abs(place) < 0x1p63
                         : index.is(Kind::kInt) || index.number >= 0;
  if (!whole) return ofError("unsupported index value " + printed(index) + " in list");
  if (place < 0 || place >= static_cast<double>(items.size())) return std::nullopt;
  return items[static_cast<std::size_t>(place)];
}

class Evaluator {
 public:
  Evaluator(const DeviceValue& device, Budget& budget) : device_(device), budget_(budget) {}

  Value run(const Node& root) {
    const Value result = value(root);
    if (budget_.steps < 0) return outOfSteps();
    return panicked_ ? borrowed(Kind::kError, kPanic) : result;
  }

 private:
  Value value(const Node& node) { return built(valueOrPart(node)); }

  Value built(Value value) {
    if (value.is(Kind::kDevicePart)) return device_.toMap(value, budget_);
    return value;
  }

  Value valueOrPart(const Node& node) {
    if (!budget_.spend(1)) return outOfSteps();
    switch (node.op) {
      case Op::kConstant:
      case Op::kName:
        break;
      case Op::kDevice:
        return DeviceValue::root();
      case Op::kVariable:
        return variable(node);
      case Op::kField:
      case Op::kIndex:
      case Op::kHas:
        return select(node);
      case Op::kCall:
      case Op::kInConstants:
        return call(node);
      case Op::kMatches:
        return matchRegex(node.value, value(node.children[0]), budget_);
      case Op::kFind:
        return findRegex(node.value, value(node.children[0]), budget_);
      case Op::kAnd:
      case Op::kOr:
        return logical(node);
      case Op::kConditional:
        return conditional(node);
      case Op::kList:
      case Op::kMap:
        return aggregate(node);
      case Op::kOrOptional:
      case Op::kOrValue:
      case Op::kOptMap:
      case Op::kOptFlatMap:
        return onOptional(node);
      case Op::kBind:
        return bind(node);
      case Op::kAll:
      case Op::kExists:
      case Op::kExistsPair:
      case Op::kExistsOne:
      case Op::kFilter:
      case Op::kTransform:
        return loop(node);
    }
    return node.value;
  }

  Value with(const Value& variable, const Node& body) {
    variables_.push_back(variable);
    Value result = value(body);
    variables_.pop_back();
    return result;
  }

  // An error in the bound value counts only if the body reads it.
  Value bind(const Node& node) {
    const bool before = panicked_;
    Value bound = valueOrPart(node.children[0]);
    if (std::exchange(panicked_, before)) bound = borrowed(Kind::kError, kPanic);
    return with(bound, node.children[1]);
  }

  Value variable(const Node& node) {
    const Value& found = variables_[variables_.size() - 1 - node.value.natural()];
    if (found.failed() && found.text == kPanic) panicked_ = true;
    return found;
  }

  Value costlyError(std::string text) {
    budget_.spend(2 + text.size() / 64);
    return ofError(std::move(text));
  }

  std::optional<Value> find(const Value& from, const Value& key) {
    if (from.is(Kind::kDevicePart)) return device_.find(from, key, budget_);
    if (from.is(Kind::kList)) return itemAt(from.items(), key);
    if (!from.is(Kind::kMap)) return std::nullopt;
    const std::size_t at = findKey(from.items(), key, budget_);
    if (at < from.items().size()) return from.items()[at + 1];
    return from.origin == Origin::kDomains ? std::optional(ofItems(Kind::kMap, {})) : std::nullopt;
  }

  Value select(const Node& node) {
    Value from = valueOrPart(node.children[0]);
    if (from.failed()) return from;
    const bool optional = node.optional || from.is(Kind::kOptional);
    if (from.is(Kind::kOptional)) {
      if (from.items().empty()) return node.op == Op::kHas ? ofBool(false) : from;
      from = Value(from.items()[0]);
    }
    Value key = value(node.children[1]);
    if (key.failed()) return key;
    if (!key.isNumber() && !key.is(Kind::kString) && !key.is(Kind::kBool)) {
      return costlyError("invalid qualifier type: " + goType(key));
    }
    std::optional<Value> found = find(from, key);
    if (node.op == Op::kHas && !from.is(Kind::kList)) return ofBool(found.has_value());
    if (optional) return found ? ofOptional(built(*found)) : emptyOptional();
    if (found) return std::move(*found);
    return costlyError((from.is(Kind::kList) ? "index out of bounds: " : "no such key: ") +
                       printed(key));
  }

  void useAsKey(const Value& key) {
    if (key.is(Kind::kSemver)) panicked_ = true;
  }

  Value call(const Node& node) {
    std::array<Value, kMaxArguments> arguments;
    const std::size_t count = node.children.size();
    for (std::size_t i = 0; i < count; ++i) {
      arguments[i] = value(node.children[i]);
      if (count > 2 && arguments[i].failed()) break;
    }
    for (const Value& argument : arguments) {
      if (argument.failed()) return argument;
    }
    const Value& right = arguments[1];
    const bool in_literal_map = right.is(Kind::kMap) && node.name == "_in_" &&
                                right.origin == Origin::kExpression && !right.items().empty();
    if (node.op == Op::kInConstants || in_literal_map) useAsKey(arguments[0]);
    return dispatch(node.overloads, {node.name, std::span(arguments).first(count), budget_});
  }

  Value logical(const Node& node) {
    Value result;
    for (const Node& term : node.children) {
      if (decides(value(term), node.op == Op::kOr, result)) break;
    }
    return result;
  }

  Value conditional(const Node& node) {
    Value condition = boolOrError(value(node.children[0]));
    if (condition.failed()) return condition;
    return valueOrPart(node.children[condition.isBool(true) ? 1 : 2]);
  }

  Value aggregate(const Node& node) {
    budget_.spend(2);
    const bool map = node.op == Op::kMap;
    std::vector<Value> items;
    for (auto child = node.children.begin(); child != node.children.end(); ++child) {
      Value key = map ? value(*child++) : Value();
      if (key.failed()) return key;
      Value item = value(*child);
      if (item.failed()) return item;
      if (child->optional_item && !item.is(Kind::kOptional)) {
        return costlyError("cannot initialize optional " +
                           (map ? "entry '" + printed(key) + "'" : "list element") +
                           " from non-optional value " + printed(item));
      }
      if (map) {
        useAsKey(key);
        const auto earlier = items.begin() + findKey(items, key, budget_);
        if (earlier != items.end() && earlier->kind == key.kind) {
          budget_.spend(items.size() / 8);
          items.erase(earlier, earlier + 2);
        }
      }
      if (child->optional_item && item.items().empty()) continue;
      if (map) items.push_back(key);
      items.push_back(child->optional_item ? item.items()[0] : item);
    }
    return ofItems(map ? Kind::kMap : Kind::kList, std::move(items));
  }

  Value onOptional(const Node& node) {
    Value optional = value(node.children[0]);
    if (optional.failed()) return optional;
    if (node.op == Op::kOrOptional || node.op == Op::kOrValue) {
      if (!optional.is(Kind::kOptional)) return noOverload();
      if (optional.items().empty()) return value(node.children[1]);
      return node.op == Op::kOrValue ? optional.items()[0] : optional;
    }
    if (!optional.is(Kind::kOptional)) return wrongArguments({"hasValue", {&optional, 1}, budget_});
    if (optional.items().empty()) return optional;
    const Value result = with(optional.items()[0], node.children[1]);
    return node.op == Op::kOptMap ? ofOptional(result) : result;
  }

  Value existsPair(const Value& range, const Node& body) {
    Value result = ofBool(false);
    for (std::size_t i = 0; i < range.items().size() && budget_.spend(2); ++i) {
      variables_.push_back(range.is(Kind::kMap) ? range.items()[i++]
                                                : ofInt(static_cast<std::int64_t>(i)));
      const Value condition = with(range.items()[i], body);
      variables_.pop_back();
      if (decides(condition, true, result)) break;
    }
    return result;
  }

  Value loop(const Node& node) {
    Value range = value(node.children[0]);
    if (range.failed()) return range;
    if (!range.is(Kind::kList) && !range.is(Kind::kMap)) {
      return costlyError("got '" + goType(range) + "', expected iterable type");
    }
    if (node.op == Op::kExistsPair) return existsPair(range, node.children[1]);
    const bool quantifier = node.op == Op::kAll || node.op == Op::kExists;
    const bool has_condition = node.op != Op::kTransform || node.children.size() == 3;
    const std::size_t stride = range.is(Kind::kMap) ? 2 : 1;
    Value result = ofBool(node.op == Op::kAll);
    std::vector<Value> kept;
    for (std::size_t i = 0; i < range.items().size() && budget_.spend(1); i += stride) {
      const Value& item = range.items()[i];
      const Value condition =
          has_condition ? boolOrError(with(item, node.children[1])) : ofBool(true);
      if (quantifier) {
        if (decides(condition, node.op == Op::kExists, result)) break;
      } else if (condition.failed()) {
        result = condition;
      } else if (condition.isBool(true)) {
        kept.push_back(node.op == Op::kTransform ? with(item, node.children.back()) : item);
        if (kept.back().failed() && !result.failed()) result = kept.back();
      }
    }
    if (quantifier || result.failed()) return result;
    return node.op == Op::kExistsOne ? ofBool(kept.size() == 1)
                                     : ofItems(Kind::kList, std::move(kept));
  }

  const DeviceValue& device_;
  Budget& budget_;
  std::vector<Value> variables_;
  bool panicked_ = false;
};

}  // namespace

Value evaluate(const Node& root, const DeviceValue& device, Budget& budget) {
  return Evaluator(device, budget).run(root);
}

}  // namespace stowage::cel
