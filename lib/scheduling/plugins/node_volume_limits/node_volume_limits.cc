#include "scheduling/plugins/node_volume_limits/node_volume_limits.h"

#include <algorithm>

#include "scheduling/framework/registry.h"
#include "scheduling/plugins/shape_volumes.h"

namespace stowage::scheduling {

PluginDefinition defineNodeVolumeLimits() {
  using enum ExtensionPoint;
  PluginDefinition plugin{
      {.name = "NodeVolumeLimits", .points = {kPreFilter, kFilter}, .upstream_default = true}};
  plugin.filter = makePlugin<FilterPlugin, NodeVolumeLimits>;
  return plugin;
}

namespace {

constexpr std::uint64_t kTooMany = 1;
constexpr std::uint64_t kUncountable = 2;
// With kNoDriver, the bits from kVolumeShift up hold the index of the volume whose driver is
// missing.
constexpr std::uint64_t kNoDriver = 4;
constexpr unsigned kVolumeShift = 8;

bool isCounted(const kubeapi::PodVolume& volume) {
  return isClaim(volume) || migratedPlugin(volume.kind) != nullptr;
}

bool hasDriver(const kubeapi::CsiNode& csi, const Symbol& driver) {
  return std::any_of(csi.drivers.begin(), csi.drivers.end(),
                     [&](const kubeapi::CsiNodeDriver& each) { return each.name == driver; });
}

std::optional<std::int32_t> limitOf(const kubeapi::CsiNode& csi, const Symbol& driver) {
  for (const kubeapi::CsiNodeDriver& each : csi.drivers) {
    if (each.name == driver) return each.volume_limit;
  }
  return std::nullopt;
}

// Returns the attachment that a placed pod's volume needs. Returns nullopt if it needs none, or if
// its claim cannot be found.
std::optional<Attachable> attachableOf(const StorageState& storage, const kubeapi::Pod& pod,
                                       const kubeapi::PodVolume& volume) {
  if (isClaim(volume)) {
    const StorageState::Claim* claim = storage.claim({pod.meta.ns, claimNameOf(pod, volume)});
    if (claim == nullptr) return std::nullopt;
    const bool ephemeral = volume.kind == kubeapi::PodVolume::Kind::kEphemeral;
    if (ephemeral && !ownedBy(*claim->object, pod.meta.uid)) return std::nullopt;
    return attachableOf(storage, *claim->object);
  }
  const MigratedPlugin* plugin = migratedPlugin(volume.kind);
  if (plugin == nullptr) return std::nullopt;
  const auto csi = csiVolumeOf(*plugin, volume);
  if (!csi) return std::nullopt;
  return Attachable{csi->driver.str() + "/" + csi->handle.str(), csi->driver, true};
}

}  // namespace

NodeVolumeLimits::NodeVolumeLimits(const Handle& handle)
    : cache_(handle.cache), features_(handle.features) {}

bool NodeVolumeLimits::applies(const Shape& shape) const { return hasVolume(shape, isCounted); }

std::uint64_t NodeVolumeLimits::epoch(const Shape& shape) const {
  const StorageState& storage = cache_.storage();
  const VolumeFacts& facts = volumeFactsOf(storage, shape);
  HashBuilder hash;
  hash.add(facts.epoch);
  hash.add(storage.classesStamp());
  if (features_.volume_limit_scaling) {
    for (const Attachable& one : facts.attachables) hash.add(storage.driverStamp(one.driver));
  }
  return hash.value();
}

// Returns the reason bits for a missing CSI driver, or 0 if the node has all required drivers.
std::uint64_t NodeVolumeLimits::missingDriver(const VolumeFacts& facts,
                                              const kubeapi::CsiNode* csi) const {
  for (std::uint64_t i = 0; i < facts.attachables.size(); ++i) {
    const Attachable& one = facts.attachables[i];
    if (csi == nullptr ? one.in_tree : hasDriver(*csi, one.driver)) continue;
    const kubeapi::CsiDriverPtr driver = cache_.storage().csiDriver(one.driver);
    if (driver == nullptr) continue;
    if (driver->prevent_pod_scheduling_if_missing || !features_.asks_drivers_about_missing_nodes) {
      return kNoDriver | (i << kVolumeShift);
    }
  }
  return 0;
}

const NodeVolumeLimits::Attached& NodeVolumeLimits::attachedTo(const NodeView& node,
                                                               const kubeapi::CsiNode& csi) const {
  const StorageState& storage = cache_.storage();
  const placement::NodeIndex slot = node.info.index;
  if (attached_.size() <= slot) attached_.resize(slot + 1);
  Attached& memo = attached_[slot];
  const std::uint64_t version = node.state.nodeVersion(slot);
  if (memo.known && memo.node_version == version && memo.classes_stamp == storage.classesStamp()) {
    return memo;
  }
  memo = {};
  memo.known = true;
  memo.node_version = version;
  memo.classes_stamp = storage.classesStamp();
  for (const CachedPod* pod : node.info.pods) {
    for (const kubeapi::PodVolume& volume : pod->pod->spec.volumes) {
      const auto one = attachableOf(storage, *pod->pod, volume);
      if (one && memo.in_pods.emplace(one->unique, one->driver).second) {
        ++memo.by_driver[one->driver];
      }
    }
  }
  std::unordered_map<Symbol, Symbol> attachments;
  for (const kubeapi::VolumeAttachmentPtr& attachment : storage.attachments(csi.meta.name)) {
    if (attachment->attacher.empty()) continue;
    const StorageState::Volume* volume = storage.volume(attachment->volume_name);
    if (volume == nullptr || volume->object->source.plugin.view() != "csi") continue;
    const Symbol unique = attachment->attacher.str() + "/" + volume->object->source.handle.str();
    if (!memo.in_pods.contains(unique)) attachments.emplace(unique, attachment->attacher);
  }
  for (const auto& [unique, driver] : attachments) ++memo.by_driver[driver];
  return memo;
}

placement::FilterResult NodeVolumeLimits::check(const Shape& shape, const NodeView& node,
                                                std::uint8_t rule) const {
  using placement::Fit;
  const VolumeFacts& facts = volumeFactsOf(cache_.storage(), shape);
  if (!facts.attach_error.empty()) {
    return {.reasons = kUncountable, .rule = rule, .fit = Fit::kUnresolvable};
  }
  if (facts.attachables.empty()) return {};
  const kubeapi::CsiNodePtr csi = cache_.storage().csiNode(node.info.name);
  if (features_.volume_limit_scaling) {
    const std::uint64_t why = missingDriver(facts, csi.get());
    if (why != 0) return {.reasons = why, .rule = rule, .fit = Fit::kUnschedulable};
  }
  if (csi == nullptr) return {};  // no limits are known
  const bool limited =
      std::any_of(facts.attachables.begin(), facts.attachables.end(),
                  [&](const Attachable& one) { return limitOf(*csi, one.driver).has_value(); });
  if (!limited) return {};
  const Attached& attached = attachedTo(node, *csi);
  std::unordered_map<Symbol, Symbol> fresh;
  std::unordered_map<Symbol, std::int64_t> added;
  for (const Attachable& one : facts.attachables) {
    if (attached.in_pods.contains(one.unique)) continue;
    if (fresh.emplace(one.unique, one.driver).second) ++added[one.driver];
  }
  for (const auto& [driver, count] : added) {
    const auto limit = limitOf(*csi, driver);
    if (!limit) continue;
    const auto used = attached.by_driver.find(driver);
    const std::int64_t before = used == attached.by_driver.end() ? 0 : used->second;
    if (before + count > *limit) {
      return {.reasons = kTooMany, .rule = rule, .fit = Fit::kUnschedulable};
    }
  }
  return {};
}

void NodeVolumeLimits::reasons(const Shape& shape, const NodeView& /*node*/,
                               const placement::FilterResult& result,
                               std::vector<std::string>& out) const {
  const VolumeFacts& facts = volumeFactsOf(cache_.storage(), shape);
  if (result.reasons == kTooMany) {
    out.emplace_back("node(s) exceed max volume count");
  } else if ((result.reasons & kNoDriver) != 0) {
    const Attachable& volume = facts.attachables.at(result.reasons >> kVolumeShift);
    out.push_back(volume.driver.str() + " CSI driver is not installed on the node");
  } else {
    out.push_back(facts.attach_error);
  }
}

ReasonCode NodeVolumeLimits::reasonCode(const placement::FilterResult& result) const {
  return result.reasons == kTooMany ? ReasonCode::kVolumeLimit : ReasonCode::kOther;
}

EventSet NodeVolumeLimits::events() const {
  using enum ActionType;
  return {{EventResource::kNode, kAdd},
          {EventResource::kAssignedPod, kDelete},
          {EventResource::kPersistentVolumeClaim, kAdd | kUpdate | kDelete},
          {EventResource::kPersistentVolume, kAdd | kDelete},
          {EventResource::kStorageClass, kAdd | kDelete},
          {EventResource::kCsiNode, kAdd | kUpdateVolumeLimit | kDelete},
          {EventResource::kCsiDriver, kUpdate},
          {EventResource::kVolumeAttachment, kDelete}};
}

bool NodeVolumeLimits::queueingHint(const Shape& shape, const ClusterEvent& event) const {
  if (!shape.spec.volumes) return false;
  if (event.resource == EventResource::kPersistentVolume ||
      event.resource == EventResource::kStorageClass || event.resource == EventResource::kCsiNode ||
      event.resource == EventResource::kCsiDriver) {
    return true;
  }
  if (event.resource == EventResource::kNode) {
    return event.node != nullptr && check(shape, *event.node, 0).fit == placement::Fit::kFits;
  }
  if (event.claim != nullptr) {
    // A change to a placed pod's claim may change how many volumes count towards its node's limit.
    return usesClaim(shape, *event.claim) || cache_.claimUsers().count(keyOf(*event.claim)) > 0;
  }
  if (event.attachment != nullptr) {
    return hasVolume(shape, [&](const kubeapi::PodVolume& volume) {
      const MigratedPlugin* plugin = migratedPlugin(volume.kind);
      return isClaim(volume) ||
             (plugin != nullptr && plugin->driver == event.attachment->attacher.view());
    });
  }
  if (event.pod_before == nullptr) return false;
  const auto& volumes = event.pod_before->spec.volumes;
  return std::any_of(volumes.begin(), volumes.end(), isCounted);
}

}  // namespace stowage::scheduling
