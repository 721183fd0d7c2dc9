#include "statefulgroup/json_value.h"

namespace stowage::statefulgroup {

std::optional<Json> parseJson(std::string_view text) {
  constexpr int kMaxDepth = 64;
  bool too_deep = false;
  const auto shallow = [&](int depth, Json::parse_event_t, Json&) {
    too_deep |= depth > kMaxDepth;
    return !too_deep;
  };
  Json value = Json::parse(text.begin(), text.end(), shallow, /*allow_exceptions=*/false);
  if (value.is_discarded() || too_deep) return std::nullopt;
  return value;
}

std::string toText(const Json& value) {
  return value.dump(-1, ' ', false, Json::error_handler_t::replace);
}

const Json& listOf(const Json& owner, const char* name) {
  static const Json kEmpty = Json::array();
  const Json* list = memberOf(owner, name);
  return list != nullptr && list->is_array() ? *list : kEmpty;
}

Json toJson(const kubeapi::Labels& labels) {
  Json object = Json::object();
  for (const auto& [key, value] : labels) object[key.str()] = value.view();
  return object;
}

}  // namespace stowage::statefulgroup
