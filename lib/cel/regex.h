// Regular expressions, by RE2: it has the syntax of Go's, and needs linear time.
#pragma once

#include "cel/value.h"

namespace stowage::cel {

// Returns an error, or a compiled pattern that only the two functions below can use.
Value compileRegex(std::string_view given, Budget& budget);
Value matchRegex(const Value& regex, const Value& subject, Budget& budget);
// The first match, or the empty string.
Value findRegex(const Value& regex, const Value& subject, Budget& budget);

}  // namespace stowage::cel
