#include "config/plugin_args.h"

#include <fmt/format.h>

#include "config/field_description.h"

namespace stowage::config {

bool mayReadOwnArgument(ObjectReader& reader, std::string_view name) {
  if (FieldDescription* args = reader.description()) {
    args->field(name).needs_own_version = true;
    return true;
  }
  const YamlNode* version = reader.any("apiVersion");
  if (version != nullptr && version->text == kStowageArgsVersion) return true;
  if (reader.any(name) != nullptr)
    reader.problem(name, "is Stowage's own setting",
                   fmt::format("give apiVersion: {} in these args", kStowageArgsVersion));
  return false;
}

}  // namespace stowage::config
