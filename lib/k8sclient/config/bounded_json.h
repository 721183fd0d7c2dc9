// Parses untrusted JSON without exceptions, and limits its depth to protect the stack.
#pragma once

#include <nlohmann/json.hpp>
#include <string_view>

namespace stowage::k8sclient {

// Returns a value that is_discarded() if `text` is not JSON or is nested too deeply.
nlohmann::json parseBoundedJson(std::string_view text);

}  // namespace stowage::k8sclient
