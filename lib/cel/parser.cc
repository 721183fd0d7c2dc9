// Recursive descent. Source: cel-go parser/gen/CEL.g4, v0.29.2.
#include <algorithm>

#include "cel/lexer.h"
#include "cel/tree.h"

namespace stowage::cel {

namespace {

// 0: no binary operator.
int precedence(std::string_view sign) {
  if (sign == "||") return 1;
  if (sign == "&&") return 2;
  for (const std::string_view relation : {"==", "!=", "<", "<=", ">", ">=", "in"}) {
    if (sign == relation) return 3;
  }
  if (sign == "+" || sign == "-") return 4;
  return sign == "*" || sign == "/" || sign == "%" ? 5 : 0;
}

Node newNode(Op op, std::string name = {}) {
  Node node;
  node.op = op;
  node.name = std::move(name);
  return node;
}

Node newConstant(Value value) {
  Node node;
  node.value = std::move(value);
  return node;
}

class Parser {
 public:
  explicit Parser(std::vector<Token> tokens) : tokens_(std::move(tokens)) {}

  base::Result<Node> run() {
    Node root = expression();
    if (peek().type != Token::Type::kEnd) expected("an operator");
    if (!status_.ok()) return base::fail(status_);
    return root;
  }

 private:
  [[nodiscard]] const Token& peek(std::size_t ahead = 0) const {
    return tokens_[std::min(at_ + ahead, tokens_.size() - 1)];
  }
  bool take(std::string_view text) {
    const bool found = peek().text == text;
    if (found) ++at_;
    return found;
  }
  // Drops the remaining tokens, which ends every loop.
  void stop(base::Status status) {
    if (status_.ok()) status_ = std::move(status);
    at_ = tokens_.size();
  }
  void expected(const std::string& what) { stop(syntaxError(peek().offset, "expected " + what)); }
  void need(std::string_view sign) {
    if (!take(sign)) expected(inQuotes(sign));
  }
  void checkDepth(int depth) {
    if (depth <= kMaxDepth) return;
    stop({base::Code::kResourceExhausted,
          "the expression has more than " + std::to_string(kMaxDepth) + " levels"});
  }
  void add(Node& parent, Node child) {
    parent.depth = std::max(parent.depth, child.depth + 1);
    checkDepth(parent.depth);
    parent.children.push_back(std::move(child));
  }
  // Makes `node` the first child of a new one in its place.
  void wrap(Node& node, Op op, std::string name = {}) {
    Node parent = newNode(op, std::move(name));
    add(parent, std::move(node));
    node = std::move(parent);
  }

  Node expression() {
    checkDepth(nesting_++);
    Node node = binary(1);
    if (take("?")) {
      wrap(node, Op::kConditional);
      add(node, binary(1));
      need(":");
      add(node, expression());
    }
    --nesting_;
    return node;
  }

  Node binary(int least) {
    Node node = unary();
    while (precedence(peek().text) >= least) {
      const std::string sign(tokens_[at_++].text);
      const Op logical = sign == "&&" ? Op::kAnd : Op::kOr;
      if (sign != "&&" && sign != "||") {
        wrap(node, Op::kCall, "_" + sign + "_");
      } else if (node.op != logical) {
        wrap(node, logical);
      }
      add(node, binary(precedence(sign) + 1));
    }
    return node;
  }

  [[nodiscard]] bool seesNegativeNumber() const {
    return peek().text == "-" && (peek(1).value.is(Kind::kInt) || peek(1).value.is(Kind::kDouble));
  }

  Node unary() {
    if (seesNegativeNumber()) return member();
    const std::string sign = peek().text == "!" ? "!" : "-";
    bool odd = false;  // as upstream, a pair of signs does nothing, whatever the type
    while (take(sign)) odd = !odd;
    Node node = member();
    if (odd) wrap(node, Op::kCall, sign + "_");
    return node;
  }

  Node member() {
    Node node = primary();
    while (true) {
      if (take("[")) {
        wrap(node, Op::kIndex);
        node.optional = take("?");
        add(node, expression());
        need("]");
      } else if (take(".")) {
        wrap(node, Op::kField);
        node.optional = take("?");
        node.name = fieldName();
        node.method = !node.optional && take("(");
        if (node.method) {
          arguments(node);
        } else {
          add(node, newConstant(ofText(node.name)));
        }
      } else {
        if (take("{")) stop(notSupported("message literals"));
        return node;
      }
    }
  }

  std::string fieldName() {
    if (peek().type != Token::Type::kQuotedName) return name();
    const std::string_view text = tokens_[at_++].text;
    return std::string(text.substr(1, text.size() - 2));
  }

  std::string name() {
    const std::string_view text = peek().text;
    if (peek().type != Token::Type::kName || text == "in" || text == "true" || text == "false" ||
        text == "null") {
      expected("a name or value");
    }
    ++at_;
    return std::string(text);
  }

  void arguments(Node& call) {
    call.op = Op::kCall;
    if (take(")")) return;
    do {
      add(call, expression());
    } while (take(","));
    need(")");
  }

  Node primary() {
    if (peek().type == Token::Type::kLiteral || seesNegativeNumber()) return literal();
    if (take("true")) return newConstant(ofBool(true));
    if (take("false")) return newConstant(ofBool(false));
    if (take("null")) return {};
    if (take("[")) return aggregate(Op::kList, "]");
    if (take("{")) return aggregate(Op::kMap, "}");
    if (take("(")) {
      Node node = expression();
      need(")");
      return node;
    }
    const std::string root = take(".") ? "." : "";
    Node node = newNode(Op::kName, root + name());
    if (take("(")) arguments(node);
    return node;
  }

  Node literal() {
    const bool negative = take("-");
    Value value = peek().value;
    if (value.is(Kind::kInt) && value.natural() >= (1ULL << 63) + (negative ? 1 : 0)) {
      stop(syntaxError(peek().offset, "invalid number"));
    }
    ++at_;
    if (negative)
      value = value.is(Kind::kInt) ? ofInt(0 - value.natural()) : ofDouble(-value.real());
    return newConstant(value);
  }

  Node aggregate(Op op, std::string_view end) {
    Node node = newNode(op);
    for (bool more = !take(","); more && peek().text != end; more = take(",")) {
      const bool optional = take("?");
      add(node, expression());
      if (op == Op::kMap) {
        need(":");
        add(node, expression());
      }
      node.children.back().optional_item = optional;
    }
    need(end);
    return node;
  }

  std::vector<Token> tokens_;
  std::size_t at_ = 0;
  int nesting_ = 0;
  base::Status status_;
};

}  // namespace

base::Result<Node> parse(std::string_view expression) {
  if (expression.size() > kMaxExpressionBytes) {
    return base::fail(
        base::Code::kResourceExhausted,
        "the expression has more than " + std::to_string(kMaxExpressionBytes) + " bytes");
  }
  auto tokens = tokenize(expression);
  if (!tokens) return base::fail(tokens.error());
  return Parser(std::move(*tokens)).run();
}

}  // namespace stowage::cel
