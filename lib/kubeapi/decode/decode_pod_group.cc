
#include "kubeapi/decoders.h"

namespace stowage::kubeapi {
namespace {

// The member of schedulingPolicy that is set says which policy it is.
void readGroupPolicy(JsonReading& reading, JsonElement element, PodGroup& out) {
  readObject(reading, element, [&](std::string_view key, JsonElement value) {
    if (value.is_null()) return;
    if (key == "basic") {
      out.policy = PodGroup::Policy::kBasic;
    } else if (key == "gang") {
      out.policy = PodGroup::Policy::kGang;
      readObject(reading, value, [&](std::string_view name, JsonElement field) {
        if (name == "minCount") readValue(reading, field, out.min_count);
      });
    }
  });
}

void readWorkloadRef(JsonReading& reading, JsonElement element, PodGroup& out) {
  readObject(reading, element, [&](std::string_view name, JsonElement field) {
    if (name == "workloadName") {
      readValue(reading, field, out.workload);
    } else if (name == "templateName" || name == "podGroupTemplateName") {
      readValue(reading, field, out.workload_template);
    }
  });
}

// A string in v1alpha2, an object with one member since.
void readDisruptionMode(JsonReading& reading, JsonElement element, PodGroup& out) {
  if (element.is_string()) {
    out.disrupted_as_a_whole = readText(reading, element) == "PodGroup";
    return;
  }
  readObject(reading, element, [&](std::string_view mode, JsonElement value) {
    if (mode == "all") out.disrupted_as_a_whole = !value.is_null();
  });
}

void readTopologyKeys(JsonReading& reading, JsonElement element, std::vector<Symbol>& out) {
  readObject(reading, element, [&](std::string_view key, JsonElement value) {
    if (key != "topology") return;
    readList(reading, value, out, [&](JsonElement item, Symbol& topology_key) {
      readObject(reading, item, [&](std::string_view name, JsonElement field) {
        if (name == "key") readValue(reading, field, topology_key);
      });
    });
  });
}

void readGroupSpec(JsonReading& reading, JsonElement element, PodGroup& out) {
  readObject(reading, element, [&](std::string_view key, JsonElement value) {
    if (key == "podGroupTemplateRef") {
      readObject(reading, value, [&](std::string_view name, JsonElement field) {
        if (name == "workload") readWorkloadRef(reading, field, out);
      });
    } else if (key == "workloadRef") {
      readWorkloadRef(reading, value, out);
    } else if (key == "schedulingPolicy") {
      readGroupPolicy(reading, value, out);
    } else if (key == "schedulingConstraints") {
      readTopologyKeys(reading, value, out.topology_keys);
    } else if (key == "disruptionMode") {
      readDisruptionMode(reading, value, out);
    } else if (key == "parentCompositePodGroupName") {
      readValue(reading, value, out.parent);
    } else if (key == "preemptionPolicy") {
      out.preempt_never = readText(reading, value) == "Never";
    } else if (key == "priorityClassName") {
      readValue(reading, value, out.priority_class);
    } else if (key == "priority") {
      readValue(reading, value, out.priority);
    } else if (key == "resourceClaims") {
      readArray(reading, value, [&](JsonElement) { out.has_resource_claims = true; });
    }
  });
}

void readCustomGroupSpec(JsonReading& reading, JsonElement element, PodGroup& out) {
  readObject(reading, element, [&](std::string_view key, JsonElement value) {
    if (key == "minMember") {
      readValue(reading, value, out.min_count);
    } else if (key == "priorityClassName") {
      readValue(reading, value, out.priority_class);
    } else if (key == "minResources") {
      readResources(reading, value, out.min_resources);
    } else if (key == "minTaskMember") {
      readObject(reading, value, [&](std::string_view task, JsonElement count) {
        readValue(reading, count, out.min_task_members.emplace_back(task, 0).second);
      });
    } else if (key == "subGroupPolicy") {
      readArray(reading, value, [&](JsonElement) { out.has_sub_groups = true; });
    } else if (key == "networkTopology" && !value.is_null()) {
      out.hard_network_topology = true;  // the default mode
      readObject(reading, value, [&](std::string_view name, JsonElement field) {
        if (name == "mode") out.hard_network_topology = readText(reading, field) != "soft";
      });
    }
  });
}

void readCustomGroup(JsonReading& reading, JsonElement element, PodGroup& out) {
  out.policy = PodGroup::Policy::kGang;
  readObject(reading, element, [&](std::string_view key, JsonElement value) {
    if (key == "metadata") {
      readMeta(reading, value, out.meta);
    } else if (key == "spec") {
      readCustomGroupSpec(reading, value, out);
    } else if (key == "status") {
      readObject(reading, value, [&](std::string_view name, JsonElement field) {
        if (name == "phase") readValue(reading, field, out.phase);
      });
    }
  });
}

}  // namespace

void decodeInto(JsonReading& reading, JsonElement element, PodGroup& out) {
  readObject(reading, element, [&](std::string_view key, JsonElement value) {
    if (key == "metadata") {
      readMeta(reading, value, out.meta);
    } else if (key == "spec") {
      readGroupSpec(reading, value, out);
    } else if (key == "status") {
      readObject(reading, value, [&](std::string_view name, JsonElement field) {
        if (name == "conditions") readConditions(reading, field, out.conditions);
      });
    }
  });
}

void decodeInto(JsonReading& reading, JsonElement element, CoschedulingPodGroup& out) {
  readCustomGroup(reading, element, out);
}

void decodeInto(JsonReading& reading, JsonElement element, VolcanoPodGroup& out) {
  readCustomGroup(reading, element, out);
}

}  // namespace stowage::kubeapi
