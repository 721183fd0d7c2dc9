// Regular expressions, by RE2: it has the syntax of Go's, and needs linear time.
#pragma once

#include "cel/value.h"

namespace stowage::cel {

// An error, or a value that only the other two can read.
Value compileRegex(std::string_view given, Budget& budget);
Value matchRegex(const Value& regex, const Value& subject, Budget& budget);
// The first match, or the empty string.
Value findRegex(const Value& regex, const Value& subject, Budget& budget);

}  // namespace stowage::cel
