// Describes the differences between two revisions, with the field names of the spec. The functions
// are pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace stowage::kubectl {

// Returns one line for each changed value, sorted by field, such as
// "template.spec.containers[main].image: db:1 -> db:2". Elements of lists are identified by their
// names, if they have any. Unreadable data gives a single line that says so. The values of
// environment variables and HTTP headers are hidden.
std::vector<std::string> changesBetween(std::string_view before, std::string_view after);

inline constexpr const char* kHiddenValue = "<hidden>";
bool hidesValues(const std::vector<std::string>& changes);

// Joins at most `limit` changes into one line, and counts the others, as in "and 3 more".
std::string summaryOfChanges(const std::vector<std::string>& changes, std::size_t limit);

}  // namespace stowage::kubectl
