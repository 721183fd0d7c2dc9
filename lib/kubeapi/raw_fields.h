// A few fields may hold any JSON that Go reads, and simdjson refuses some of it: integers above 64
// bits, deep nesting, broken UTF-8. These functions keep such a field from making its whole object
// unreadable.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace stowage::kubeapi {

// The object without managedFields and without the data of devices, which Stowage does not read.
// Opaque parameters of devices become strings. nullopt: it has no such field.
std::optional<std::string> withoutRawFields(std::string_view object);

// The parameters that such a string stands for. The API server allows no string in their place.
std::string rawParameters(std::string_view text);

}  // namespace stowage::kubeapi
