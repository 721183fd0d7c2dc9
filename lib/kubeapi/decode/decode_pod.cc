#include <algorithm>

#include "kubeapi/decoders.h"

namespace stowage::kubeapi {

namespace {

// Pods carry half a dozen conditions; these are the ones that Stowage reads. At 150,000 pods the
// others would be a large part of the memory.
bool isKeptCondition(std::string_view type) {
  return type == "PodScheduled" || type == "Ready" || type == "DisruptionTarget" ||
         type == "PodResizePending" || type == "SchedulerEvaluationCompleted" ||
         type == "TerminationTarget";
}

void readPodConditions(JsonReading& reading, JsonElement element, std::vector<Condition>& out) {
  out.clear();
  readArray(reading, element, [&](JsonElement item) {
    Condition condition;
    readCondition(reading, item, condition);
    if (isKeptCondition(condition.type.view())) out.push_back(std::move(condition));
  });
}

// status.resources or spec.resources: calls `requests(value)` for the part that we keep.
template <typename Requests>
void readRequestsOf(JsonReading& reading, JsonElement element, Requests requests) {
  readObject(reading, element, [&](std::string_view key, JsonElement value) {
    if (key == "requests") requests(value);
  });
}

// Statuses without resources say nothing about requests and are dropped.
void readContainerStatuses(JsonReading& reading, JsonElement element,
                           std::vector<ContainerStatus>& out, std::int32_t& most_restarts) {
  out.clear();
  readArray(reading, element, [&](JsonElement item) {
    ContainerStatus status;
    readObject(reading, item, [&](std::string_view key, JsonElement value) {
      if (key == "name") {
        readValue(reading, value, status.name);
      } else if (key == "resources") {
        status.has_resources = !value.is_null();
        readRequestsOf(reading, value, [&](JsonElement requests) {
          readResources(reading, requests, status.resource_requests);
        });
      } else if (key == "allocatedResources") {
        readResources(reading, value, status.allocated_resources);
      } else if (key == "state") {
        status.running = value["running"].is_object();
      } else if (key == "restartCount") {
        std::int32_t restarts = 0;
        readValue(reading, value, restarts);
        most_restarts = std::max(most_restarts, restarts);
      }
    });
    if (status.has_resources || !status.allocated_resources.empty()) {
      out.push_back(std::move(status));
    }
  });
}

// The entry without a container name has the total of the pod.
void readExtraRequests(JsonReading& reading, JsonElement element, ResourceList& out) {
  readArray(reading, element, [&](JsonElement item) {
    Symbol container;
    ResourceList requests;
    readObject(reading, item, [&](std::string_view key, JsonElement value) {
      if (key == "containerName") readValue(reading, value, container);
      if (key == "requests") readResources(reading, value, requests);
    });
    if (container.empty()) out = std::move(requests);
  });
}

// A binding sets nodeName without becoming its manager, so only the pod's creator can own the
// field.
std::optional<bool> hasManagerOfNodeName(JsonElement pod) {
  simdjson::dom::array managers;
  if (pod["metadata"]["managedFields"].get(managers) != simdjson::SUCCESS) return std::nullopt;
  for (const JsonElement manager : managers) {
    if (manager["fieldsV1"]["f:spec"]["f:nodeName"].error() == simdjson::SUCCESS) return true;
  }
  return false;
}

}  // namespace

void readPodStatus(JsonReading& reading, JsonElement element, PodStatus& out) {
  readObject(reading, element, [&](std::string_view key, JsonElement value) {
    if (key == "phase") {
      readValue(reading, value, out.phase);
    } else if (key == "reason") {
      readValue(reading, value, out.reason);
    } else if (key == "nominatedNodeName") {
      readValue(reading, value, out.nominated_node);
    } else if (key == "startTime") {
      readValue(reading, value, out.start_time);
    } else if (key == "conditions") {
      readPodConditions(reading, value, out.conditions);
    } else if (key == "containerStatuses") {
      readContainerStatuses(reading, value, out.container_statuses, out.restarts);
    } else if (key == "initContainerStatuses") {
      readContainerStatuses(reading, value, out.init_container_statuses, out.restarts);
    } else if (key == "resources") {
      if (value.is_null()) return;
      ResourceList& requests = out.pod_requests.emplace();
      readRequestsOf(reading, value,
                     [&](JsonElement list) { readResources(reading, list, requests); });
    } else if (key == "allocatedResources") {
      if (!value.is_null()) readResources(reading, value, out.pod_allocated_resources.emplace());
    } else if (key == "extraNodeAllocatableResources") {
      readExtraRequests(reading, value, out.extra_requests);
    } else if (key == "resourceClaimStatuses") {
      readPodClaims(reading, value, out.resource_claims);
    } else if (key == "extendedResourceClaimStatus") {
      readObject(reading, value, [&](std::string_view name, JsonElement field) {
        if (name == "resourceClaimName") readValue(reading, field, out.extended_resource_claim);
      });
    }
  });
}

void decodeInto(JsonReading& reading, JsonElement element, Pod& out) {
  readObject(reading, element, [&](std::string_view key, JsonElement value) {
    if (key == "metadata") {
      readMeta(reading, value, out.meta);
    } else if (key == "spec") {
      readPodSpec(reading, value, out.spec);
    } else if (key == "status") {
      readPodStatus(reading, value, out.status);
    }
  });
  if (!out.spec.node_name.empty()) out.spec.created_with_node = hasManagerOfNodeName(element);
}

}  // namespace stowage::kubeapi
