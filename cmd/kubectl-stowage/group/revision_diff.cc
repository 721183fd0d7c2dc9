#include "cmd/kubectl-stowage/group/revision_diff.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>

#include "base/one_line.h"

namespace stowage::kubectl {

namespace {

using Json = nlohmann::json;

// These limits keep the description short, even for the largest revisions.
constexpr std::size_t kMaxChanges = 1000;
constexpr std::size_t kMaxValueBytes = 60;
constexpr int kMaxDepth = 64;

// The values of environment variables and headers are hidden, because they often hold passwords and
// many people can read the log of a CI pipeline.
enum class Content { kPlain, kVariables, kValueOfVariable };

Content contentOf(Content parent, std::string_view key) {
  if (parent == Content::kVariables && key == "value") return Content::kValueOfVariable;
  // The headers of spec.agent are a map from names to values, so the whole map is hidden.
  if (key == "headers") return Content::kValueOfVariable;
  return key == "env" || key == "httpHeaders" ? Content::kVariables : parent;
}

Json withoutValues(const Json& value, Content content) {
  if (content == Content::kValueOfVariable) return kHiddenValue;
  if (!value.is_structured()) return value;
  Json copy = value;
  for (const auto& member : copy.items())
    member.value() = withoutValues(member.value(),
                                   value.is_object() ? contentOf(content, member.key()) : content);
  return copy;
}

std::string valueText(const Json& value, Content content) {
  const Json redacted = withoutValues(value, content);
  const std::string text = redacted.is_string()
                               ? redacted.get<std::string>()
                               : redacted.dump(-1, ' ', false, Json::error_handler_t::replace);
  return base::oneLine(text, kMaxValueBytes);
}

// Indexes the elements of a list by a key field, such as `name`. Returns nullopt if no key field
// identifies every element uniquely.
std::optional<std::map<std::string, const Json*>> byName(const Json& list) {
  for (const char* key : {"name", "topologyKey", "shards", "mountPath", "containerPort"}) {
    std::map<std::string, const Json*> named;
    for (const Json& element : list) {
      if (!element.is_object() || !element.contains(key)) break;
      named.emplace(valueText(element[key], Content::kPlain), &element);
    }
    if (!named.empty() && named.size() == list.size()) return named;
  }
  return std::nullopt;
}

class Difference {
 public:
  std::vector<std::string> of(const Json& before, const Json& after) {
    compare({}, before, after, 0);
    return std::move(changes_);
  }

 private:
  struct Place {
    std::string path;
    Content content = Content::kPlain;
  };

  void addChange(const std::string& path, std::string what) {
    if (changes_.size() < kMaxChanges)
      changes_.push_back(fmt::format("{}: {}", path, std::move(what)));
  }

  void compare(const Place& at, const Json& before, const Json& after, int depth) {
    if (before == after) return;
    if (depth < kMaxDepth && before.is_object() && after.is_object()) {
      compareObjects(at, before, after, depth);
    } else if (depth >= kMaxDepth || !before.is_array() || !after.is_array() ||
               !compareLists(at, before, after, depth)) {
      addChange(at.path, fmt::format("{} -> {}", valueText(before, at.content),
                                     valueText(after, at.content)));
    }
  }

  void compareOptional(const Place& at, const Json* before, const Json* after, int depth) {
    if (before == nullptr) {
      addChange(at.path, "new, " + valueText(*after, at.content));
    } else if (after == nullptr) {
      addChange(at.path, "removed, was " + valueText(*before, at.content));
    } else {
      compare(at, *before, *after, depth + 1);
    }
  }

  void compareObjects(const Place& at, const Json& before, const Json& after, int depth) {
    const std::string& path = at.path;
    std::map<std::string, std::pair<const Json*, const Json*>> members;
    for (const auto& member : before.items()) members[member.key()].first = &member.value();
    for (const auto& member : after.items()) members[member.key()].second = &member.value();
    for (const auto& [key, sides] : members) {
      // Keys with dots or slashes, such as those of labels, get brackets so that they do not look
      // like paths.
      const bool plain = key.find_first_of("./") == std::string::npos;
      std::string where = plain ? (path.empty() ? key : path + "." + key) : path + "[" + key + "]";
      compareOptional({std::move(where), contentOf(at.content, key)}, sides.first, sides.second,
                      depth);
    }
  }

  bool compareLists(const Place& at, const Json& before, const Json& after, int depth) {
    const auto old = byName(before);
    const auto now = byName(after);
    if (!old || !now) return false;
    const std::size_t known = changes_.size();
    for (const auto& [name, value] : *old) {
      const auto same = now->find(name);
      compareOptional({fmt::format("{}[{}]", at.path, name), at.content}, value,
                      same == now->end() ? nullptr : same->second, depth);
    }
    for (const auto& [name, value] : *now) {
      if (!old->contains(name))
        compareOptional({fmt::format("{}[{}]", at.path, name), at.content}, nullptr, value, depth);
    }
    if (changes_.size() == known) addChange(at.path, "another order");
    return true;
  }

  std::vector<std::string> changes_;
};

}  // namespace

std::vector<std::string> changesBetween(std::string_view before, std::string_view after) {
  const Json old = Json::parse(before, nullptr, false);
  const Json now = Json::parse(after, nullptr, false);
  if (old.is_discarded() || now.is_discarded()) return {"data: cannot be read"};
  return Difference().of(old, now);
}

bool hidesValues(const std::vector<std::string>& changes) {
  return std::any_of(changes.begin(), changes.end(), [](const std::string& change) {
    return change.find(kHiddenValue) != std::string::npos;
  });
}

std::string summaryOfChanges(const std::vector<std::string>& changes, std::size_t limit) {
  const auto end = changes.begin() + static_cast<std::ptrdiff_t>(std::min(limit, changes.size()));
  std::string text = fmt::format("{}", fmt::join(changes.begin(), end, "; "));
  if (changes.size() > limit) text += fmt::format("; and {} more", changes.size() - limit);
  return text;
}

}  // namespace stowage::kubectl
