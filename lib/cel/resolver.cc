// Gives the names of a parsed expression their meaning, and refuses those that have none here.
#include <fmt/format.h>

#include <algorithm>

#include "cel/lexer.h"
#include "cel/regex.h"
#include "cel/tree.h"

namespace stowage::cel {

namespace {

struct Macro {
  std::string_view name;
  std::size_t children;
  Op op;
};

constexpr auto kMacros = std::to_array<Macro>({
    {"all", 3, Op::kAll},
    {"exists", 3, Op::kExists},
    {"exists", 4, Op::kExistsPair},
    {"exists_one", 3, Op::kExistsOne},
    {"filter", 3, Op::kFilter},
    {"map", 3, Op::kTransform},
    {"map", 4, Op::kTransform},
    {"optMap", 3, Op::kOptMap},
    {"optFlatMap", 3, Op::kOptFlatMap},
});

bool isOneOf(std::string_view name, std::initializer_list<std::string_view> names) {
  return std::ranges::find(names, name) != names.end();
}

bool isConstant(const Node& node) { return node.op == Op::kConstant; }

bool isPrimitive(const Value& value) {
  return value.isNumber() || value.is(Kind::kBool) || value.is(Kind::kString);
}

void makeConstant(Node& node, Value value) {
  node.op = Op::kConstant;
  node.value = std::move(value);
  node.children.clear();
}

class Resolver {
 public:
  base::Status visit(Node& node) {
    if (node.op == Op::kName) return name(node);
    if (node.op == Op::kCall) return call(node);
    if (auto status = visitAll(node.children); !status.ok()) return status;
    if (node.op == Op::kField && node.children[0].op == Op::kDevice &&
        std::ranges::count(kDeviceFields, node.name) == 0) {
      return base::invalid("undefined field '" + node.name + "'");
    }
    if (node.op == Op::kList || node.op == Op::kMap) fold(node);
    return {};
  }

  [[nodiscard]] std::int64_t spent() const { return kCompileSteps - budget_.steps; }

 private:
  base::Status visitAll(std::span<Node> nodes) {
    for (Node& node : nodes) {
      if (auto status = visit(node); !status.ok()) return status;
    }
    return {};
  }

  base::Status name(Node& node) {
    const auto variable = std::find(variables_.rbegin(), variables_.rend(), node.name);
    if (node.name.starts_with('.')) node.name.erase(0, 1);
    if (variable != variables_.rend()) {
      node.op = Op::kVariable;
      node.value = ofInt(variable - variables_.rbegin());
    } else if (node.name == "device") {
      node.op = Op::kDevice;
    } else if (isOneOf(node.name, {"bool", "int", "uint", "double", "string", "list", "map", "type",
                                   "null_type", "optional_type"})) {
      makeConstant(node, ofText(node.name, Kind::kType));
    } else if (isOneOf(node.name, {"bytes", "google", "kubernetes", "net"})) {
      return notSupported("the type name " + node.name);
    } else {
      return base::invalid("undeclared reference to '" + node.name + "'");
    }
    return {};
  }

  base::Status call(Node& node) {
    std::vector<Node>& children = node.children;
    if (node.name.starts_with('.')) node.name.erase(0, 1);
    if (node.method && children[0].op == Op::kName &&
        isOneOf(children[0].name,
                {"cel", "optional", "strings", "sets", "lists", "ip", "format"}) &&
        std::ranges::count(variables_, children[0].name) == 0) {
      node.name = children[0].name + "." + node.name;
      node.method = false;
      children.erase(children.begin());
    }
    if (node.name == "cel.bind" && children.size() == 3) return macro(node, Op::kBind, 0);
    for (const Macro& known : kMacros) {
      if (node.method && node.name == known.name && children.size() == known.children)
        return macro(node, known.op, 1);
    }
    if (!node.method && node.name == "has" && children.size() == 1) return has(node);
    if (node.method && isOneOf(node.name, {"or", "orValue"}) && children.size() == 2) {
      node.op = node.name == "or" ? Op::kOrOptional : Op::kOrValue;
      return visitAll(children);
    }
    node.overloads = overloadsOf(node.name, node.method, children.size());
    if (node.overloads.empty()) {
      const std::size_t count = children.size() - (node.method ? 1 : 0);
      return notSupported(fmt::format("the {} {} with {} argument{}",
                                      node.method ? "method" : "function", node.name, count,
                                      count == 1 ? "" : "s"));
    }
    if (auto status = visitAll(children); !status.ok()) return status;
    return useConstants(node);
  }

  base::Status has(Node& node) {
    Node field = std::move(node.children[0]);
    if (field.op != Op::kField || field.optional)
      return base::invalid("invalid argument to has() macro");
    base::Status status = visit(field);
    node.op = Op::kHas;
    node.children = std::move(field.children);
    return status;
  }

  base::Status macro(Node& node, Op op, int place_of_variable) {
    std::vector<std::string> names(op == Op::kExistsPair ? 2 : 1);
    for (std::string& name : names) {
      const auto variable = node.children.begin() + place_of_variable;
      if (variable->op != Op::kName)
        return base::invalid("the first argument of " + node.name + " must be a simple name");
      name = variable->name;
      node.children.erase(variable);
    }
    node.op = op;
    if (auto status = visit(node.children[0]); !status.ok()) return status;
    variables_.insert(variables_.end(), names.begin(), names.end());
    base::Status status = visitAll(std::span(node.children).subspan(1));
    variables_.resize(variables_.size() - names.size());
    return status;
  }

  // Optimises calls with constant arguments. These are the calls that upstream optimises, because
  // the optimisation affects which errors are reported.
  base::Status useConstants(Node& node) {
    if (node.children.empty() || !isConstant(node.children.back())) return {};
    const Value last = node.children.back().value;
    if (isOneOf(node.name, {"matches", "find"}) && last.is(Kind::kString)) {
      node.op = node.name == "find" ? Op::kFind : Op::kMatches;
      // This limits the number of patterns, because each one holds memory.
      budget_.spend(kCompileSteps / 100);
      node.value = compileRegex(last.text, budget_);
      if (budget_.steps < 0) {
        return {base::Code::kResourceExhausted,
                "the regular expressions and constants are too large"};
      }
      if (node.value.failed()) return base::invalid(std::string(node.value.text));
    } else if (node.name == "_in_" && last.is(Kind::kList) && node.children[1].name != "dyn") {
      if (std::ranges::all_of(last.items(), isPrimitive)) node.op = Op::kInConstants;
      if (last.items().empty()) makeConstant(node, ofBool(false));
    } else if (isOneOf(node.name, {"bool", "int", "uint", "double", "string", "dyn", "type",
                                   "quantity", "semver", "cidr"})) {
      fold(node);
    }
    return {};
  }

  void fold(Node& node) {
    if (!std::ranges::all_of(node.children, isConstant)) return;
    Value value = evaluate(node, {}, budget_);
    if (!value.failed()) makeConstant(node, std::move(value));
  }

  std::vector<std::string> variables_;
  Budget budget_{kCompileSteps};
};

}  // namespace

base::Status resolve(Node& root, std::int64_t* steps) {
  Resolver resolver;
  base::Status status = resolver.visit(root);
  if (steps != nullptr) *steps -= resolver.spent();
  return status;
}

}  // namespace stowage::cel
