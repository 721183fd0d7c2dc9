#include "input/read/yaml_json.h"

#include <fmt/format.h>

#include <algorithm>
#include <unordered_map>

#include "base/text.h"
#include "config/object_reader.h"
#include "config/yaml_number.h"
#include "kubeapi/json_scan.h"

namespace stowage::input {

std::string jsonOfScalar(const std::string& text, std::string_view tag) {
  config::YamlNode node;
  node.kind = config::YamlNode::Kind::kScalar;
  node.text = text;
  node.plain = tag == "?" || tag == "tag:yaml.org,2002:int" || tag == "tag:yaml.org,2002:float" ||
               tag == "tag:yaml.org,2002:bool";
  if (tag == "tag:yaml.org,2002:null" || (node.plain && text.empty())) return "null";
  if (config::isText(node)) return base::jsonString(text);
  if (const auto number = config::parseYamlNumber(text))
    return number->whole ? fmt::format("{}", *number->whole) : fmt::format("{}", number->value);
  const std::string word = base::lowerCase(text);
  return word == "true" || word == "yes" || word == "on" ? "true" : "false";
}

void YamlMap::add(std::string key, std::string json) {
  bytes_ += key.size() + json.size() + std::string_view(R"("":,)").size();
  members_.emplace_back(std::move(key), std::move(json));
}

// As in go.yaml.in/yaml/v2, merged members also override members that precede the `<<`.
bool YamlMap::merge(std::string_view json) {
  std::vector<std::string_view> maps;
  if (json.starts_with('[')) {
    for (kubeapi::JsonScan list(json); list.next();) maps.push_back(list.value());
    std::ranges::reverse(maps);  // so that the first map takes precedence
  } else {
    maps.push_back(json);
  }
  for (const std::string_view map : maps) {
    if (!map.starts_with('{')) return false;
    for (kubeapi::JsonScan members(map); members.next();)
      add(std::string(members.key()), std::string(members.value()));
  }
  return true;
}

std::string YamlMap::text(std::string_view key) const {
  const auto found = std::find_if(members_.rbegin(), members_.rend(),
                                  [&](const auto& member) { return member.first == key; });
  return found == members_.rend() ? "" : kubeapi::decodeJsonString(found->second).value_or("");
}

std::string YamlMap::json() const {
  std::unordered_map<std::string_view, const std::string*> last;
  for (const auto& [key, value] : members_) last[key] = &value;
  std::string out = "{";
  out.reserve(bytes_ + 2);
  for (const auto& [key, value] : members_) {
    if (last[key] != &value) continue;
    if (out.size() > 1) out += ',';
    base::appendJsonString(out, key);
    out += ':';
    out += value;
  }
  out += '}';
  return out;
}

}  // namespace stowage::input
