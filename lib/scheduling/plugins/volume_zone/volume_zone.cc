#include "scheduling/plugins/volume_zone/volume_zone.h"

#include <algorithm>

#include "scheduling/framework/registry.h"
#include "scheduling/plugins/shape_volumes.h"
#include "scheduling/volumes/zone_labels.h"

namespace stowage::scheduling {

PluginDefinition defineVolumeZone() {
  using enum ExtensionPoint;
  PluginDefinition plugin{
      {.name = "VolumeZone", .points = {kPreFilter, kFilter}, .upstream_default = true}};
  plugin.filter = makePlugin<FilterPlugin, VolumeZone>;
  return plugin;
}

namespace {

constexpr std::uint64_t kConflict = 1;
constexpr std::uint64_t kZoneLookupFailed = 2;

// Returns the node's value for a volume's zone or region label, or null. A deprecated beta label
// falls back to its current equivalent.
const Symbol* labelOfNode(const kubeapi::Labels& labels, const Symbol& key) {
  static const Symbol zone(kZoneLabel);
  static const Symbol region(kRegionLabel);
  if (const Symbol* value = labels.find(key)) return value;
  if (key.view() == kBetaZoneLabel) return labels.find(zone);
  if (key.view() == kBetaRegionLabel) return labels.find(region);
  return nullptr;
}

bool hasAnyZoneLabel(const kubeapi::Labels& labels) {
  const auto& keys = zoneAndRegionLabels();
  return std::any_of(keys.begin(), keys.end(),
                     [&](const Symbol& key) { return labels.find(key) != nullptr; });
}

}  // namespace

bool VolumeZone::applies(const Shape& shape) const {
  return hasVolume(shape, [](const kubeapi::PodVolume& volume) {
    return volume.kind == kubeapi::PodVolume::Kind::kClaim;
  });
}

std::uint64_t VolumeZone::epoch(const Shape& shape) const {
  return volumeFactsOf(cache_.storage(), shape).epoch;
}

std::optional<PreFilterRejection> VolumeZone::preFilter(const kubeapi::Pod& /*pod*/,
                                                        const Shape& shape) const {
  const VolumeFacts& facts = volumeFactsOf(cache_.storage(), shape);
  if (facts.zone_reject.empty()) return std::nullopt;
  return PreFilterRejection{true, facts.zone_reject};
}

placement::FilterResult VolumeZone::check(const Shape& shape, const NodeView& node,
                                          std::uint8_t rule) const {
  using placement::Fit;
  const VolumeFacts& facts = volumeFactsOf(cache_.storage(), shape);
  if (!facts.zone_reject.empty()) {
    return {.reasons = kZoneLookupFailed, .rule = rule, .fit = Fit::kUnresolvable};
  }
  const kubeapi::Labels& labels = node.node.meta.labels;
  // A cluster of one zone may have nodes without any such label.
  if (facts.zones.empty() || !hasAnyZoneLabel(labels)) return {};
  for (const ZoneRule& rule_of_volume : facts.zones) {
    const Symbol* value = labelOfNode(labels, rule_of_volume.key);
    const auto& allowed = rule_of_volume.values;
    if (value == nullptr || std::find(allowed.begin(), allowed.end(), *value) == allowed.end()) {
      return {.reasons = kConflict, .rule = rule, .fit = Fit::kUnresolvable};
    }
  }
  return {};
}

void VolumeZone::reasons(const Shape& shape, const NodeView& /*node*/,
                         const placement::FilterResult& result,
                         std::vector<std::string>& out) const {
  if (result.reasons == kConflict) {
    out.emplace_back("node(s) had no available volume zone");
  } else {
    out.push_back(volumeFactsOf(cache_.storage(), shape).zone_reject);
  }
}

ReasonCode VolumeZone::reasonCode(const placement::FilterResult& result) const {
  return result.reasons == kConflict ? ReasonCode::kVolumeZone : ReasonCode::kOther;
}

EventSet VolumeZone::events() const {
  using enum ActionType;
  return {{EventResource::kNode, kAdd | kUpdateNodeLabel},
          {EventResource::kPersistentVolumeClaim, kAdd | kUpdate},
          {EventResource::kPersistentVolume, kAdd | kUpdateVolumeZone},
          {EventResource::kStorageClass, kAdd}};
}

bool VolumeZone::queueingHint(const Shape& shape, const ClusterEvent& event) const {
  if (!shape.spec.volumes) return false;
  if (event.resource == EventResource::kPersistentVolume) return true;
  if (event.storage_class != nullptr) return event.storage_class->wait_for_first_consumer;
  if (event.claim != nullptr) return usesClaim(shape, *event.claim);
  return event.node != nullptr && check(shape, *event.node, 0).fit == placement::Fit::kFits;
}

}  // namespace stowage::scheduling
