// Cuts an expression into tokens. Source: cel-go parser/gen/CEL.g4, v0.29.2.
#pragma once

#include "base/status.h"
#include "cel/value.h"

namespace stowage::cel {

struct Token {
  enum class Type : std::uint8_t { kEnd, kName, kQuotedName, kSign, kLiteral };
  Type type = Type::kEnd;
  std::string_view text;  // in the expression
  std::size_t offset = 0;
  Value value;  // kLiteral. An int has no sign yet: read it with natural()
};

// The last token is kEnd.
base::Result<std::vector<Token>> tokenize(std::string_view expression);

base::Status syntaxError(std::size_t offset, const std::string& what);
base::Status notSupported(const std::string& what);

}  // namespace stowage::cel
