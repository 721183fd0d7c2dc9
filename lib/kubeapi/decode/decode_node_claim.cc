#include "kubeapi/decoders.h"

namespace stowage::kubeapi {

void decodeInto(JsonReading& reading, JsonElement element, NodeClaim& out) {
  readObject(reading, element, [&](std::string_view key, JsonElement value) {
    if (key == "metadata") {
      readMeta(reading, value, out.meta);
      JsonElement time;
      if (value["annotations"]["karpenter.sh/nodeclaim-termination-timestamp"].get(time) ==
          simdjson::SUCCESS)
        readValue(reading, time, out.termination_time);
    } else if (key == "spec") {
      readObject(reading, value, [&](std::string_view name, JsonElement field) {
        if (name == "terminationGracePeriod")
          readValue(reading, field, out.termination_grace_period);
        if (name == "expireAfter") readValue(reading, field, out.expire_after);
      });
    } else if (key == "status") {
      readObject(reading, value, [&](std::string_view name, JsonElement field) {
        if (name == "nodeName") readValue(reading, field, out.node_name);
        if (name == "conditions") readConditions(reading, field, out.conditions);
      });
    }
  });
}

}  // namespace stowage::kubeapi
