// Helpers for the JSON values that renderers build and compare. They never throw on untrusted
// input. Private to lib/statefulgroup.
#pragma once

#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <string_view>

#include "kubeapi/json_members.h"
#include "kubeapi/meta.h"

namespace stowage::statefulgroup {

// Members of objects are sorted by key.
using Json = nlohmann::json;

// Returns nullopt if the text is not JSON, or exceeds the decoders' limit of 64 nested levels.
std::optional<Json> parseJson(std::string_view text);
// Returns compact JSON. Invalid UTF-8 bytes become U+FFFD.
std::string toText(const Json& value);

using kubeapi::memberOf;
using kubeapi::textOf;
// Returns an empty list if the member is missing or has another type.
const Json& listOf(const Json& owner, const char* name);

Json toJson(const kubeapi::Labels& labels);

}  // namespace stowage::statefulgroup
