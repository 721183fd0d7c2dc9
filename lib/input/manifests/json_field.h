// JsonField is a view of a JSON value that may be absent. A value of an unexpected type counts as
// absent. No tree is built, so deep nesting is safe. The text must outlive the view.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "kubeapi/pod.h"

namespace stowage::input {

using base::Symbol;

class JsonField {
 public:
  JsonField() = default;
  explicit JsonField(std::string_view json);

  [[nodiscard]] JsonField operator[](std::string_view name) const;
  [[nodiscard]] std::vector<std::pair<std::string, JsonField>> members() const;
  [[nodiscard]] std::vector<JsonField> items() const;

  [[nodiscard]] bool given() const { return json_ != "null"; }
  [[nodiscard]] bool isObject() const { return json_.starts_with('{'); }
  [[nodiscard]] bool isList() const { return json_.starts_with('['); }
  [[nodiscard]] bool isTrue() const { return json_ == "true"; }
  [[nodiscard]] std::string text() const;
  [[nodiscard]] std::optional<std::int64_t> integer() const;
  // Reads the object as a resource list, and skips members that are not valid quantities.
  [[nodiscard]] kubeapi::ResourceList resources() const;
  [[nodiscard]] std::string_view json() const { return json_; }

 private:
  std::string_view json_ = "null";
};

}  // namespace stowage::input
