#include <algorithm>
#include <utility>

#include "kubeapi/decoders.h"

namespace stowage::kubeapi {
namespace {

// Reads the metadata, and passes spec.selector to `read`.
template <typename Read>
void decodeSelected(JsonReading& reading, JsonElement element, ObjectMeta& meta, const Read& read) {
  readObject(reading, element, [&](std::string_view key, JsonElement value) {
    if (key == "metadata") {
      readMeta(reading, value, meta);
    } else if (key == "spec") {
      readObject(reading, value, [&](std::string_view name, JsonElement field) {
        if (name == "selector" && !field.is_null()) read(field);
      });
    }
  });
}

bool mayLimitNodes(const PodSpec& spec) {
  return !spec.node_name.empty() || !spec.node_selector.empty() || spec.affinity.node_required ||
         std::ranges::count(spec.volumes, PodVolume::Kind::kClaim, &PodVolume::kind) > 0;
}

std::vector<Container> reducedContainers(const std::vector<Container>& containers) {
  std::vector<Container> reduced(containers.size());
  for (std::size_t i = 0; i < containers.size(); ++i) {
    reduced[i].requests = containers[i].requests;
    reduced[i].ports = containers[i].ports;
    reduced[i].restart_always = containers[i].restart_always;
  }
  return reduced;
}

PodPtr reducedPodOf(PodSpec spec) {
  auto pod = std::make_shared<Pod>();
  pod->spec.node_name = spec.node_name;
  pod->spec.node_selector = std::move(spec.node_selector);
  pod->spec.affinity.node_required = std::move(spec.affinity.node_required);
  pod->spec.volumes = std::move(spec.volumes);
  pod->spec.containers = reducedContainers(spec.containers);
  pod->spec.init_containers = reducedContainers(spec.init_containers);
  pod->spec.pod_requests = std::move(spec.pod_requests);
  return pod;
}

void readClaimTemplateName(JsonReading& reading, JsonElement element, Symbol& out) {
  readObject(reading, element, [&](std::string_view key, JsonElement meta) {
    if (key != "metadata") return;
    readObject(reading, meta, [&](std::string_view name, JsonElement field) {
      if (name == "name") readValue(reading, field, out);
    });
  });
}

void readSetSpec(JsonReading& reading, JsonElement element, std::optional<LabelSelector>& selector,
                 PodTemplate& pods) {
  PodSpec spec;
  readObject(reading, element, [&](std::string_view key, JsonElement value) {
    if (key == "selector" && !value.is_null()) {
      readLabelSelector(reading, value, selector);
    } else if (key == "replicas") {
      readValue(reading, value, pods.replicas);
    } else if (key == "template") {
      readTemplateSpec(reading, value, spec);
    } else if (key == "volumeClaimTemplates") {
      readList(reading, value, pods.claim_templates,
               [&](JsonElement item, Symbol& name) { readClaimTemplateName(reading, item, name); });
    }
  });
  // A claim template replaces the volume of the same name.
  std::erase_if(spec.volumes, [&](const PodVolume& volume) {
    return std::ranges::count(pods.claim_templates, volume.name) > 0;
  });
  const bool is_needed = mayLimitNodes(spec) || !pods.claim_templates.empty();
  pods.pod = is_needed ? reducedPodOf(std::move(spec)) : nullptr;
}

template <typename Set>
void decodeSet(JsonReading& reading, JsonElement element, Set& out) {
  readObject(reading, element, [&](std::string_view key, JsonElement value) {
    if (key == "metadata") readMeta(reading, value, out.meta);
    if (key == "spec") readSetSpec(reading, value, out.selector, out.pods);
  });
}

}  // namespace

void decodeInto(JsonReading& reading, JsonElement element, Service& out) {
  decodeSelected(reading, element, out.meta, [&](JsonElement selector) {
    readStringMap(reading, selector, out.selector.emplace());
  });
}

void decodeInto(JsonReading& reading, JsonElement element, ReplicationController& out) {
  decodeSelected(reading, element, out.meta,
                 [&](JsonElement selector) { readStringMap(reading, selector, out.selector); });
}

void decodeInto(JsonReading& reading, JsonElement element, ReplicaSet& out) {
  decodeSet(reading, element, out);
}

void decodeInto(JsonReading& reading, JsonElement element, StatefulSet& out) {
  decodeSet(reading, element, out);
}

}  // namespace stowage::kubeapi
