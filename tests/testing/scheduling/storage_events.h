// These functions build watch events for storage objects.
#pragma once

#include <memory>

#include "scheduling/volumes/storage_change.h"

namespace stowage::testing {

// seen() reports a new or changed object, and gone() a deleted one. Both also accept builders, as
// in seen(makeClaim("c")).
template <typename T>
scheduling::ObjectChange<T> seenObject(const std::shared_ptr<const T>& object) {
  return {nullptr, object};
}
template <typename T>
scheduling::ObjectChange<T> goneObject(const std::shared_ptr<const T>& object) {
  return {object, nullptr};
}

template <typename Builder>
auto built(const Builder& builder) {
  if constexpr (requires { builder.build(); }) {
    return builder.build();
  } else {
    return builder;
  }
}

template <typename Given>
auto seen(const Given& given) {
  return seenObject(built(given));
}
template <typename Given>
auto gone(const Given& given) {
  return goneObject(built(given));
}

}  // namespace stowage::testing
