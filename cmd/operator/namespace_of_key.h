// Returns the namespace of a key such as "shop/db". The operator's queues treat each namespace as
// one tenant.
#pragma once

#include <string_view>

namespace stowage::operator_cmd {

inline std::string_view namespaceOfKey(std::string_view key) {
  return key.substr(0, key.find('/'));
}

}  // namespace stowage::operator_cmd
