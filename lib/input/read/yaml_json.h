// YAML values as JSON text, by the rules of sigs.k8s.io/yaml, with which kubectl reads manifests.
// Private to lib/input/read. Value types and pure functions.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace stowage::input {

// Converts a scalar to JSON. An unquoted 1 is a number, an unquoted yes is a boolean, and any
// quoted scalar is a string. `tag` is the tag that yaml-cpp reports.
std::string jsonOfScalar(const std::string& text, std::string_view tag);

// Builds a JSON object from the members of a YAML map. If a key is repeated, the last value wins.
class YamlMap {
 public:
  void add(std::string key, std::string json);
  // Merges the value of a `<<` key. Returns false if it is neither a map nor a list of maps.
  bool merge(std::string_view json);

  // Returns the value of a string member, or "" if it is missing or not a string.
  [[nodiscard]] std::string text(std::string_view key) const;
  [[nodiscard]] std::string json() const;
  // Returns the approximate size of json().
  [[nodiscard]] std::size_t bytes() const { return bytes_; }

 private:
  std::vector<std::pair<std::string, std::string>> members_;
  std::size_t bytes_ = 0;
};

}  // namespace stowage::input
