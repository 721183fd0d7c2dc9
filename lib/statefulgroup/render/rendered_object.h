// RenderedObject is the name and the desired JSON of an API object.
#pragma once

#include <string>

namespace stowage::statefulgroup {

struct RenderedObject {
  std::string name;
  std::string json;
  friend bool operator==(const RenderedObject&, const RenderedObject&) = default;
};

}  // namespace stowage::statefulgroup
