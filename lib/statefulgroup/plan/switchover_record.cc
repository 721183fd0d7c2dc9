#include "statefulgroup/plan/switchover_record.h"

#include "base/text.h"
#include "statefulgroup/json_value.h"

namespace stowage::statefulgroup {

std::string encodeSwitchover(const SwitchoverRecord& record) {
  Json object = {{"id", record.id},
                 {"role", record.role.str()},
                 {"term", record.term},
                 {"start", base::formatTime(record.start)},
                 {"done", record.done}};
  if (record.requested) object["requested"] = *record.requested;
  return toText(object);
}

std::optional<SwitchoverRecord> decodeSwitchover(std::string_view annotation) {
  const auto object = parseJson(annotation);
  if (!object || !object->is_object()) return std::nullopt;
  const Json* term = memberOf(*object, "term");
  const Json* done = memberOf(*object, "done");
  const auto start = base::parseTime(textOf(*object, "start"));
  if (term == nullptr || !term->is_number_integer() || !start) return std::nullopt;
  SwitchoverRecord record{textOf(*object, "id"), textOf(*object, "role"), term->get<std::int64_t>(),
                          *start, done != nullptr && *done == true};
  if (record.id.empty() || record.role.empty()) return std::nullopt;
  if (memberOf(*object, "requested") != nullptr) record.requested = textOf(*object, "requested");
  return record;
}

}  // namespace stowage::statefulgroup
