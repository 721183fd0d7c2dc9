#include "kubeapi/decoders.h"

namespace stowage::kubeapi {

void decodeInto(JsonReading& reading, JsonElement element, ResourceQuota& out) {
  readObject(reading, element, [&](std::string_view key, JsonElement value) {
    if (key == "metadata") {
      readMeta(reading, value, out.meta);
    } else if (key == "spec") {
      readObject(reading, value, [&](std::string_view name, JsonElement field) {
        if (name == "hard") readResources(reading, field, out.hard);
        if (name == "scopes") readArray(reading, field, [&](JsonElement) { out.scoped = true; });
        if (name == "scopeSelector" && !field.is_null()) out.scoped = true;
      });
    } else if (key == "status") {
      readObject(reading, value, [&](std::string_view name, JsonElement field) {
        if (name == "used") readResources(reading, field, out.used);
      });
    }
  });
}

}  // namespace stowage::kubeapi
