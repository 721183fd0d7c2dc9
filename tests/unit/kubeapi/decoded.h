// Test helpers that decode one object from JSON.
#pragma once

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <string_view>

#include "kubeapi/decode.h"

namespace stowage::kubeapi {

// Returns the decoded object. Fails the test if the JSON is refused.
template <typename T>
std::shared_ptr<const T> decode(std::string_view json) {
  Decoder<T> decoder;
  auto object = decoder.object(json);
  EXPECT_TRUE(object.has_value()) << (object ? "" : object.error().toString());
  return object ? *object : std::make_shared<const T>();
}

// Returns the decoder's error message. Fails the test if the JSON is accepted.
template <typename T>
std::string errorOf(std::string_view json) {
  Decoder<T> decoder;
  const auto object = decoder.object(json);
  EXPECT_FALSE(object.has_value()) << json;
  return object ? "" : object.error().message();
}

}  // namespace stowage::kubeapi
