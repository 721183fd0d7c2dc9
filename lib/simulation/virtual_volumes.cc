#include "simulation/virtual_volumes.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <utility>

#include "kubeapi/kept_annotations.h"
#include "scheduling/volumes/new_volumes.h"
#include "scheduling/volumes/storage_state.h"

namespace stowage::simulation {
namespace {

using kubeapi::PersistentVolume;
using kubeapi::PersistentVolumeClaim;
using scheduling::ObjectWrite;

template <typename T>
T changed(const std::shared_ptr<const T>& object, const std::string& version) {
  T copy = *object;
  copy.meta.resource_version = version;
  return copy;
}

// Selects the nodes that can use a volume provisioned for this node: those with the same values of
// the driver's topology labels.
std::optional<kubeapi::NodeSelector> reachOf(const snapshot::ClusterObjects& objects,
                                             const PersistentVolumeClaim& claim,
                                             const Symbol& driver, const Symbol& node_name) {
  const auto node = objects.find<kubeapi::Node>({}, node_name);
  if (node == nullptr) return std::nullopt;
  const auto& volumes = objects.all<PersistentVolume>();
  const auto example = std::find_if(volumes.rbegin(), volumes.rend(), [&](const auto& each) {
    return scheduling::classOf(*each) == scheduling::classOf(claim);
  });
  kubeapi::NodeSelectorTerm term;
  for (const Symbol& key : scheduling::topologyKeysOfNewVolume(
           claim, driver, example == volumes.rend() ? nullptr : example->get(),
           objects.find<kubeapi::CsiNode>({}, node_name).get())) {
    const Symbol* value = node->meta.labels.find(key);
    if (value == nullptr) continue;
    kubeapi::SelectorRequirement same;
    same.key = key;
    same.op = kubeapi::SelectorOperator::kIn;
    same.values = {*value};
    term.match_expressions.push_back(std::move(same));
  }
  if (term.match_expressions.empty()) return std::nullopt;
  kubeapi::NodeSelector selector;
  selector.terms.push_back(std::move(term));
  return selector;
}

PersistentVolume provisioned(const snapshot::ClusterObjects& objects,
                             const PersistentVolumeClaim& claim, const Symbol& node) {
  PersistentVolume volume;
  volume.meta.name = "pvc-" + claim.meta.uid.str();
  volume.meta.uid = volume.meta.name;
  volume.capacity = claim.request;
  volume.access_modes = claim.access_modes;
  volume.volume_mode = claim.volume_mode;
  volume.storage_class = scheduling::classOf(claim);
  volume.source.plugin = "csi";
  volume.source.handle = volume.meta.name;
  if (const auto made_by = objects.find<kubeapi::StorageClass>({}, volume.storage_class))
    volume.source.driver = made_by->provisioner;
  volume.node_affinity = reachOf(objects, claim, volume.source.driver, node);
  return volume;
}

void bind(PersistentVolume volume, PersistentVolumeClaim claim, BoundClaim& bound) {
  volume.claim = {claim.meta.ns, claim.meta.name, claim.meta.uid};
  volume.phase = "Bound";
  claim.meta.annotations.set(kubeapi::kBindCompleted, "yes");
  claim.volume_name = volume.meta.name;
  claim.phase = "Bound";
  bound.volume.after = std::make_shared<const PersistentVolume>(std::move(volume));
  bound.claim.after = std::make_shared<const PersistentVolumeClaim>(std::move(claim));
}

bool canServe(const PersistentVolume& volume, const PersistentVolumeClaim& claim) {
  const auto is_block = [](const Symbol& mode) { return mode.view() == "Block"; };
  if (volume.capacity < claim.request ||
      is_block(volume.volume_mode) != is_block(claim.volume_mode))
    return false;
  for (const Symbol& mode : claim.access_modes) {
    if (std::ranges::count(volume.access_modes, mode) == 0) return false;
  }
  if (!claim.volume_name.empty() && claim.volume_name != volume.meta.name) return false;
  if (volume.claim)
    return volume.claim->ns == claim.meta.ns && volume.claim->name == claim.meta.name;
  return scheduling::classOf(volume) == scheduling::classOf(claim) &&
         (!claim.selector || !claim.volume_name.empty() ||
          kubeapi::matches(*claim.selector, volume.meta.labels));
}

// Returns why no volume can be provisioned for the claim, or an empty string if one can.
std::string whyNoVolume(const PersistentVolumeClaim& claim, const kubeapi::StorageClass* made_by) {
  const Symbol name = scheduling::classOf(claim);
  if (!claim.volume_name.empty())
    return fmt::format("PersistentVolume {} is missing, taken or unsuitable",
                       claim.volume_name.view());
  if (name.empty())
    return claim.storage_class ? "storageClassName is empty, and no free volume suits them"
                               : "there is no default StorageClass, and no free volume suits them";
  if (made_by == nullptr) return fmt::format("there is no StorageClass {}", name.view());
  if (made_by->provisioner.empty() || made_by->provisioner.view() == "kubernetes.io/no-provisioner")
    return fmt::format("StorageClass {} has no provisioner, and no free volume suits them",
                       name.view());
  return {};
}

BoundClaim applied(const snapshot::ClusterObjects& objects, const ObjectWrite& write,
                   const scheduling::ClaimVolume& change, const std::string& version) {
  BoundClaim bound;
  bound.claim.before = objects.find<PersistentVolumeClaim>(change.claim.ns, change.claim.name);
  bound.volume.before = objects.find<PersistentVolume>({}, write.name);
  if (bound.claim.before == nullptr || bound.volume.before == nullptr) {
    bound.error = write.name.str() + " is gone";
    return bound;
  }
  bind(changed(bound.volume.before, version), changed(bound.claim.before, version), bound);
  return bound;
}

BoundClaim applied(const snapshot::ClusterObjects& objects, const ObjectWrite& write,
                   const scheduling::SelectNode& change, const std::string& version) {
  BoundClaim bound;
  bound.claim.before = objects.find<PersistentVolumeClaim>(write.ns, write.name);
  if (bound.claim.before == nullptr) {
    bound.error = write.name.str() + " is gone";
    return bound;
  }
  PersistentVolumeClaim claim = changed(bound.claim.before, version);
  PersistentVolume volume = provisioned(objects, claim, change.node);
  volume.meta.resource_version = version;
  claim.meta.annotations.set(kubeapi::kSelectedNode, change.node);
  bind(std::move(volume), std::move(claim), bound);
  return bound;
}

}  // namespace

VolumeController::VolumeController(const snapshot::ClusterObjects& objects, bool all_classes)
    : objects_(objects), all_classes_(all_classes) {
  for (const auto& volume : objects.all<PersistentVolume>()) {
    if (volume->phase.view() == "Available" && !volume->meta.deletion_time) free_.push_back(volume);
  }
  std::stable_sort(free_.begin(), free_.end(), [](const auto& a, const auto& b) {
    return a->claim.has_value() != b->claim.has_value() ? a->claim.has_value()
                                                        : a->capacity < b->capacity;
  });
}

kubeapi::PersistentVolumePtr VolumeController::takeVolume(const PersistentVolumeClaim& claim) {
  const auto found =
      std::ranges::find_if(free_, [&](const auto& volume) { return canServe(*volume, claim); });
  if (found == free_.end()) return nullptr;
  kubeapi::PersistentVolumePtr volume = *found;
  free_.erase(found);
  return volume;
}

VolumeController::NewClaim VolumeController::create(
    const kubeapi::PersistentVolumeClaimPtr& claim) {
  NewClaim made;
  made.bound.claim.after = claim;
  const auto made_by = objects_.find<kubeapi::StorageClass>({}, scheduling::classOf(*claim));
  if (claim->volume_name.empty() && made_by != nullptr && made_by->wait_for_first_consumer)
    return made;
  if (const auto volume = takeVolume(*claim)) {
    made.bound.volume.before = volume;
    bind(*volume, *claim, made.bound);
    return made;
  }
  if (const std::string why = whyNoVolume(*claim, made_by.get()); !why.empty()) {
    const bool asks_for_class =
        claim->volume_name.empty() && (!claim->storage_class || !claim->storage_class->empty());
    const bool may_exist =
        asks_for_class ? made_by == nullptr : objects_.all<PersistentVolume>().empty();
    if (all_classes_ || !may_exist) {
      made.note = "claims never bind: " + why;
      return made;
    }
    made.note =
        "the cluster has no StorageClasses, or they were not read; claims are assumed to "
        "get volumes that every node can use";
  }
  PersistentVolume volume = provisioned(objects_, *claim, {});
  if (made_by != nullptr && !made_by->allowed_topologies.empty()) {
    volume.node_affinity.emplace();
    for (const kubeapi::TopologyTerm& term : made_by->allowed_topologies)
      volume.node_affinity->terms.push_back({term.requirements, {}});
  }
  bind(std::move(volume), *claim, made.bound);
  return made;
}

// Source: kubernetes pkg/volume/util/storageclass.go.
Symbol defaultStorageClass(const snapshot::ClusterObjects& objects) {
  const kubeapi::ObjectMeta* newest = nullptr;
  for (const auto& each : objects.all<kubeapi::StorageClass>()) {
    const kubeapi::ObjectMeta& meta = each->meta;
    const auto marked = [&](std::string_view key) {
      const Symbol* mark = meta.annotations.find(key);
      return mark != nullptr && mark->view() == "true";
    };
    if (!marked(kubeapi::kDefaultStorageClass) && !marked(kubeapi::kBetaDefaultStorageClass))
      continue;
    if (newest == nullptr || meta.creation_time > newest->creation_time ||
        (meta.creation_time == newest->creation_time && meta.name.view() < newest->name.view()))
      newest = &meta;
  }
  return newest == nullptr ? Symbol() : newest->name;
}

BoundClaim bindClaim(const snapshot::ClusterObjects& objects, const ObjectWrite& write,
                     const std::string& version) {
  if (const auto* claimed = std::get_if<scheduling::ClaimVolume>(&write.change))
    return applied(objects, write, *claimed, version);
  return applied(objects, write, std::get<scheduling::SelectNode>(write.change), version);
}

}  // namespace stowage::simulation
