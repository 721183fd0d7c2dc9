#include "input/manifests/workload.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <memory>
#include <utility>

#include "input/manifests/unknown_fields.h"
#include "kubeapi/decode.h"
#include "kubeapi/encode.h"
#include "kubeapi/kept_annotations.h"
#include "scheduling/volumes/volume_needs.h"

namespace stowage::input {
namespace {

// Decodes the spec, and only the labels, annotations and owner references of the metadata.
template <typename T>
base::Result<T> decodeNew(const JsonField& object, const std::string& ns) {
  const JsonField meta = object["metadata"];
  if (meta.given() && !meta.isObject()) return base::fail(base::invalid("metadata is misplaced"));
  const auto read = kubeapi::Decoder<T>().object(fmt::format(
      R"({{"metadata":{{"name":"new","labels":{},"annotations":{},"ownerReferences":{}}},"spec":{}}})",
      meta["labels"].json(), meta["annotations"].json(), meta["ownerReferences"].json(),
      object["spec"].json()));
  if (!read) return base::fail(read.error());
  T made = **read;
  made.meta.ns = ns;
  return made;
}

// A pod with spec.nodeName bypasses the scheduler. The kubelet admits it if the node has the
// resources and labels, despite NoSchedule taints. This function simulates that by replacing
// nodeName with a node affinity and a toleration.
void requireItsNode(kubeapi::PodSpec& spec) {
  auto& required = spec.affinity.node_required;
  if (!required) required.emplace().terms.emplace_back();
  for (kubeapi::NodeSelectorTerm& term : required->terms) {
    term.match_fields.push_back(
        {"metadata.name", kubeapi::SelectorOperator::kIn, {spec.node_name}});
  }
  kubeapi::Toleration& toleration = spec.tolerations.emplace_back();
  toleration.op = kubeapi::TolerationOperator::kExists;
  toleration.effect = kubeapi::TaintEffect::kNoSchedule;
  spec.node_name = {};
}

}  // namespace

ManifestOptions manifestOptions(const snapshot::Snapshot& snapshot) {
  ManifestOptions options;
  options.admission = Admission(snapshot);
  options.cluster = &snapshot.objects;
  return options;
}

std::size_t bytesOf(const kubeapi::Pod& pod) {
  constexpr std::size_t kOfValue = 64;
  std::string json;
  kubeapi::JsonOut out(json);
  out.element([&] { encode(pod, out); });
  const auto values = static_cast<std::size_t>(std::ranges::count(json, ','));
  const auto claims =
      static_cast<std::size_t>(std::ranges::count_if(pod.spec.volumes, scheduling::isClaim));
  return sizeof pod + json.size() + values * kOfValue +
         pod.spec.containers.size() * sizeof(kubeapi::Container) +
         claims * (sizeof(kubeapi::PersistentVolumeClaim) + sizeof(kubeapi::PersistentVolume));
}

base::Status checkLimits(std::size_t pods, std::size_t bytes, const ManifestOptions& options) {
  if (pods > options.most_pods) {
    return {base::Code::kResourceExhausted,
            fmt::format("{} pods are too many: a manifest can have {} in all; ask with fewer "
                        "replicas, and the answer says how many more fit",
                        kMaxNewPods - options.most_pods + pods, kMaxNewPods)};
  }
  if (pods * bytes <= options.most_bytes) return {};
  return {base::Code::kResourceExhausted,
          fmt::format("the pods of the manifest need more than {} GiB of memory; ask with fewer "
                      "replicas",
                      kMaxNewBytes >> 30)};
}

base::Result<kubeapi::Pod> admittedPod(const JsonField& pod, const std::string& ns,
                                       const ManifestOptions& options, Workload& workload) {
  auto made = decodeNew<kubeapi::Pod>(pod, ns);
  if (!made) return made;
  if (made->spec.containers.empty())
    return base::fail(
        base::invalid("the pod has no containers; check the indentation, and give "
                      "whole objects instead of patches"));
  made->status.phase = "Pending";
  const JsonField spec = pod["spec"];
  for (const kubeapi::PodResourceClaim& entry : made->spec.resource_claims) {
    if (entry.claim_name.empty() == entry.template_name.empty())
      return base::fail(base::invalid(
          "spec.resourceClaims: give either resourceClaimName or resourceClaimTemplateName"));
  }
  Admission::Verdict verdict = options.admission.admit(*made, spec);
  if (workload.refusal.empty()) workload.refusal = std::move(verdict.refusal);
  if (const auto unknown = unknownPodFields(spec); !unknown.empty()) {
    verdict.notes.push_back(fmt::format("{}: the pod has unknown fields, which are ignored: {}",
                                        workload.name, fmt::join(unknown, ", ")));
  }
  for (std::string& note : verdict.notes) {
    if (std::ranges::count(workload.notes, note) == 0) workload.notes.push_back(std::move(note));
  }
  workload.ephemeral.clear();
  for (const JsonField& volume : spec["volumes"].items()) {
    const JsonField from = volume["ephemeral"]["volumeClaimTemplate"];
    if (!from.given()) continue;
    const std::string name = volume["name"].text();
    auto claim = admittedClaim(from, ns, options, workload);
    if (!claim) return base::fail(claim.error().withPrefix("volume " + name));
    workload.ephemeral.push_back(storedClaim(std::move(*claim), name));
  }
  return made;
}

kubeapi::PodPtr storedPod(kubeapi::Pod pod, const Symbol& name, const Symbol& uid) {
  pod.meta.name = name;
  pod.meta.uid = uid;
  mergeLabelKeys(pod);
  if (!pod.spec.node_name.empty()) requireItsNode(pod.spec);
  return std::make_shared<const kubeapi::Pod>(std::move(pod));
}

base::Result<kubeapi::PersistentVolumeClaim> admittedClaim(const JsonField& claim,
                                                           const std::string& ns,
                                                           const ManifestOptions& options,
                                                           Workload& workload) {
  auto made = decodeNew<kubeapi::PersistentVolumeClaim>(claim, ns);
  if (!made) return made;
  made->phase = "Pending";
  if (!made->storage_class && !options.storage_class.empty() &&
      made->meta.annotations.find(kubeapi::kBetaStorageClass) == nullptr)
    made->storage_class = options.storage_class;
  if (workload.refusal.empty()) workload.refusal = options.admission.refusalOf(*made);
  return made;
}

kubeapi::PersistentVolumeClaimPtr storedClaim(kubeapi::PersistentVolumeClaim claim,
                                              const Symbol& name) {
  claim.meta.name = name;
  claim.meta.uid = "new/" + kubeapi::objectKey(claim.meta);
  return std::make_shared<const kubeapi::PersistentVolumeClaim>(std::move(claim));
}

}  // namespace stowage::input
