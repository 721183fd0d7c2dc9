#include "k8sclient/config/yaml_merge_keys.h"

#include <cstddef>
#include <set>
#include <string>
#include <vector>

namespace stowage::k8sclient {

namespace {

constexpr int kMaxMergeDepth = 64;
constexpr std::size_t kMaxMergedValues = 1'000'000;  // aliases count every time they are used

class MergeKeys {
 public:
  base::Status resolve(YAML::Node node, int depth) {
    if (depth > kMaxMergeDepth || ++seen_ > kMaxMergedValues) {
      return base::invalid("too many values, or nested too deeply, to resolve merge keys (<<)");
    }
    if (node.IsMap()) {
      if (base::Status status = mergeInto(node, depth); !status.ok()) return status;
    }
    if (!node.IsMap() && !node.IsSequence()) return {};
    for (const auto& item : node) {
      const YAML::Node& value = node.IsMap() ? item.second : item;
      if (base::Status status = resolve(value, depth + 1); !status.ok()) return status;
    }
    return {};
  }

 private:
  base::Status mergeInto(YAML::Node& map, int depth) {
    const YAML::Node merged = static_cast<const YAML::Node&>(map)["<<"];
    if (!merged) return {};
    map.remove("<<");  // Remove the key before recursing, because a map may refer to itself.
    std::set<std::string> known;
    for (const auto& item : map) known.insert(item.first.Scalar());
    std::vector<YAML::Node> sources;
    if (merged.IsSequence()) {
      // Copy-construct the nodes. Assigning to a YAML::Node would modify the node that it refers
      // to.
      for (const YAML::Node& source : merged) sources.push_back(source);
    } else {
      sources.push_back(merged);
    }
    for (const YAML::Node& source : sources) {
      if (!source.IsMap()) return base::invalid("<<: must be a map or a list of maps");
      if (base::Status status = resolve(source, depth + 1); !status.ok()) return status;
      if (source.is(map)) continue;
      for (const auto& item : source) {
        ++seen_;
        if (known.insert(item.first.Scalar()).second) map.force_insert(item.first, item.second);
      }
    }
    return {};
  }

  std::size_t seen_ = 0;
};

}  // namespace

base::Status resolveMergeKeys(const YAML::Node& root) { return MergeKeys().resolve(root, 0); }

}  // namespace stowage::k8sclient
