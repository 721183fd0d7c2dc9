// Regular expressions, by RE2: it has the syntax of Go's, and needs linear time.
#pragma once

#include "cel/value.h"

namespace stowage::cel {

// An error, or a value that only matchRegex() can read.
Value compileRegex(std::string_view pattern, Budget& budget);
Value matchRegex(const Value& regex, const Value& subject, Budget& budget);

}  // namespace stowage::cel
