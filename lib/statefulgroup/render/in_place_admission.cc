#include "statefulgroup/render/in_place_admission.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "statefulgroup/render/container_resources.h"
#include "statefulgroup/render/in_place.h"
#include "statefulgroup/render/pod_json.h"

namespace stowage::statefulgroup {

namespace {

constexpr const char* kNoPod = "/spec";

std::optional<Json> parseAdmitted(std::string_view text) {
  auto pod = parseJson(text);
  const Json* metadata = pod ? memberOf(*pod, "metadata") : nullptr;
  const Json* spec = pod ? memberOf(*pod, "spec") : nullptr;
  if (metadata == nullptr || spec == nullptr || !metadata->is_object() || !spec->is_object())
    return std::nullopt;
  return pod;
}

template <typename Pod, typename Visit>
void forEachContainer(Pod& pod, const Visit& visit) {
  for (const char* kind : {"containers", "initContainers"}) {
    auto* containers = memberOf(pod.at("spec"), kind);
    if (containers == nullptr || !containers->is_array()) continue;
    for (auto& container : *containers) {
      if (container.is_object()) visit(container);
    }
  }
}

// One amount can be written in several ways.
void normaliseAmounts(Json& container) {
  const auto resources = resourcesOf(container);
  if (!resources) return;
  container.erase("resources");
  for (const auto& [name, amount] : resources->requests)
    container["resources"]["requests"][name] = amount.milliValue();
  for (const auto& [name, amount] : resources->limits)
    container["resources"]["limits"][name] = amount.milliValue();
}

// The values that decide how the pod runs, by their JSON pointers.
Json valuesOfPod(Json pod) {
  forEachContainer(pod, normaliseAmounts);
  if (Json* tolerations = memberOf(pod.at("spec"), "tolerations");
      tolerations != nullptr && tolerations->is_array())
    std::sort(tolerations->begin(), tolerations->end());
  Json kept = {{"spec", std::move(pod.at("spec"))}};
  for (const char* kind : {"labels", "annotations"}) {
    if (Json* entries = memberOf(pod.at("metadata"), kind))
      kept["metadata"][kind] = std::move(*entries);
  }
  Json values = kept.flatten();
  // It only tells which amounts a LimitRange has added.
  values.erase("/metadata/annotations/kubernetes.io~1limit-ranger");
  return values;
}

std::vector<std::string> differingPointers(const Json& a, const Json& b) {
  std::vector<std::string> pointers;
  for (const auto& entry : a.items()) {
    if (b.value(entry.key(), Json()) != entry.value()) pointers.push_back(entry.key());
  }
  for (const auto& entry : b.items()) {
    if (!a.contains(entry.key()) && !entry.value().is_null()) pointers.push_back(entry.key());
  }
  return pointers;
}

std::string parentPointer(const std::string& pointer) {
  return pointer.substr(0, pointer.rfind('/'));
}

// The admitted pod of the present revision after the operator's patches.
std::optional<Json> changedInPlace(const PodInputs& from, const Revision& to, Json pod) {
  pod["metadata"].update(
      Json{{"name", from.names.pod(from.replica)}, {"uid", "0"}, {"resourceVersion", "0"}});
  for (;;) {
    const auto patch = nextInPlacePatch(from, to, toText(pod));
    if (!patch) return std::nullopt;
    if (!*patch) return pod;
    Json next = pod;
    next.merge_patch(Json::parse((*patch)->json));
    if ((*patch)->subresource.empty() || next == pod) return next;
    pod = std::move(next);
  }
}

// Without a pod of the present revision, only the images that the patch would write are known.
std::string rewrittenImage(const PodInputs& from, const Revision& to, const Json& admitted) {
  if (!inPlaceChange(from, to).images) return {};
  std::string field;
  const Json rendered = podJson(ofRevision(from, to));
  forEachContainer(rendered, [&](const Json& wanted) {
    forEachContainer(admitted, [&](const Json& got) {
      if (textOf(got, "name") == textOf(wanted, "name") &&
          textOf(got, "image") != textOf(wanted, "image"))
        field = "the image of container " + textOf(got, "name");
    });
  });
  return field;
}

}  // namespace

std::string admissionDifference(const PodInputs& from, const Revision& to,
                                const AdmittedPods& pods) {
  const auto next = parseAdmitted(pods.next);
  const auto again = parseAdmitted(pods.next_again);
  if (!next || !again) return kNoPod;
  const auto present = parseAdmitted(pods.present);
  if (!present) return rewrittenImage(from, to, *next);
  const auto changed = changedInPlace(from, to, *present);
  if (!changed) return kNoPod;
  const Json wanted = valuesOfPod(*next);
  const Json wanted_again = valuesOfPod(*again);
  const Json got = valuesOfPod(*changed);
  const std::vector<std::string> random = differingPointers(wanted, wanted_again);
  for (const std::string& pointer : differingPointers(wanted, got)) {
    // If a key is random itself, each of the three pods has another one.
    const bool is_random = std::any_of(random.begin(), random.end(), [&](const std::string& other) {
      return other == pointer || (!wanted.contains(pointer) && !wanted.contains(other) &&
                                  parentPointer(other) == parentPointer(pointer));
    });
    if (!is_random) return pointer;
  }
  return {};
}

std::vector<std::string> containerNames(std::string_view pod) {
  std::vector<std::string> found;
  if (const auto parsed = parseAdmitted(pod))
    forEachContainer(*parsed,
                     [&](const Json& container) { found.push_back(textOf(container, "name")); });
  std::sort(found.begin(), found.end());
  return found;
}

}  // namespace stowage::statefulgroup
