// Makes text of others (a tenant, a server, a file) safe for a terminal and a log:
// it cannot move the cursor, change colours, turn the direction of what follows or begin a new
// line. Letters of every language and emoji stay as they are. Pure functions.
#pragma once

#include <string>
#include <string_view>

namespace stowage::base {

// Control characters, line separators, direction marks and invisible characters become blanks,
// invalid UTF-8 becomes U+FFFD. At most `limit` bytes of `text` are read; "..." stands for the
// rest.
std::string oneLine(std::string_view text, std::size_t limit = std::string_view::npos);

// Escapes the characters that oneLine() would blank. The JSON document keeps its values.
std::string escapeInJson(std::string_view json);

}  // namespace stowage::base
