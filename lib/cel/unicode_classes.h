// Go knows more names of Unicode classes than RE2, and ignores their letter case and separators.
// Source: regexp/syntax of Go 1.25.
#pragma once

#include <string>
#include <string_view>

namespace stowage::cel {

// The pattern with RE2's names in each \p{...} and \P{...}.
std::string withClassNamesOfRe2(std::string_view pattern);

}  // namespace stowage::cel
