#include "scheduling/plugins/volume_binding/volume_binding.h"

#include "scheduling/cache/trial.h"
#include "scheduling/framework/registry.h"
#include "scheduling/plugins/shape_volumes.h"
#include "scheduling/plugins/volume_binding/storage_capacity_score.h"
#include "scheduling/plugins/volume_binding/volume_binder.h"

namespace stowage::scheduling {

PluginDefinition defineVolumeBinding() {
  using enum ExtensionPoint;
  PluginDefinition plugin{{.name = "VolumeBinding",
                           .points = {kPreFilter, kFilter, kPreScore, kScore, kReserve, kPreBind},
                           .upstream_default = true,
                           .args = config::argsOf<VolumeBindingArgs>()}};
  plugin.filter = makePlugin<FilterPlugin, VolumeBinding>;
  plugin.score = [](const Handle& handle) -> std::unique_ptr<ScorePlugin> {
    if (!handle.features.storage_capacity_scoring) return nullptr;
    return std::make_unique<StorageCapacityScore>(handle.cache,
                                                  handle.args.get<VolumeBindingArgs>());
  };
  plugin.binding = makeVolumeBinder;
  return plugin;
}

namespace {

constexpr std::uint64_t kClaimRejected = std::uint64_t{1} << 8;

std::uint64_t judge(const ClusterCache& cache, const Shape& shape, const NodeView& node,
                    VolumePlan* plan) {
  const VolumeFacts& facts = volumeFactsOf(cache.storage(), shape);
  if (!facts.binding_reject.empty()) return kClaimRejected;
  const kubeapi::CsiNodePtr csi = cache.storage().csiNode(node.info.name);
  return judgeVolumes(facts, {node.info.name, node.node.meta.labels, csi.get()}, plan);
}

}  // namespace

bool VolumeBinding::applies(const Shape& shape) const { return hasVolume(shape, isClaim); }

std::uint64_t VolumeBinding::epoch(const Shape& shape) const {
  return volumeFactsOf(cache_.storage(), shape).epoch;
}

std::optional<PreFilterRejection> VolumeBinding::preFilter(const kubeapi::Pod& /*pod*/,
                                                           const Shape& shape) const {
  const VolumeFacts& facts = volumeFactsOf(cache_.storage(), shape);
  if (facts.binding_reject.empty()) return std::nullopt;
  return PreFilterRejection{true, facts.binding_reject};
}

placement::FilterResult VolumeBinding::check(const Shape& shape, const NodeView& node,
                                             std::uint8_t rule) const {
  const std::uint64_t why = judge(cache_, shape, node, nullptr);
  if (why == 0) return {};
  return {.reasons = why, .rule = rule, .fit = placement::Fit::kUnresolvable};
}

void VolumeBinding::reasons(const Shape& shape, const NodeView& /*node*/,
                            const placement::FilterResult& result,
                            std::vector<std::string>& out) const {
  const std::uint64_t why = result.reasons;
  if ((why & kClaimRejected) != 0) {
    out.push_back(volumeFactsOf(cache_.storage(), shape).binding_reject);
    return;
  }
  if ((why & kVolumeNodeConflict) != 0) {
    out.emplace_back("node(s) didn't match PersistentVolume's node affinity");
  }
  if ((why & kVolumeNoMatch) != 0) {
    out.emplace_back("node(s) didn't find available persistent volumes to bind");
  }
  if ((why & kVolumeNoSpace) != 0) {
    out.emplace_back("node(s) did not have enough free storage");
  }
  if ((why & kVolumeMissing) != 0) {
    out.emplace_back("node(s) unavailable due to one or more pvc(s) bound to non-existent pv(s)");
  }
  if ((why & kVolumeUntranslatable) != 0) {
    out.emplace_back("node(s) had in-tree volumes that no CSI driver can take over");
  }
}

ReasonCode VolumeBinding::reasonCode(const placement::FilterResult& result) const {
  if ((result.reasons & kVolumeNodeConflict) != 0) return ReasonCode::kVolumeAffinity;
  if ((result.reasons & kVolumeNoMatch) != 0) return ReasonCode::kNoVolume;
  return (result.reasons & kVolumeNoSpace) != 0 ? ReasonCode::kNoStorage : ReasonCode::kOther;
}

void VolumeBinding::describe(const Shape& shape, const NodeView& node, FilterFacts& facts) const {
  const kubeapi::CsiNodePtr csi = cache_.storage().csiNode(node.info.name);
  for (const BoundClaim& bound : volumeFactsOf(cache_.storage(), shape).bound) {
    if (bound.volume.object != nullptr &&
        reachOf(bound.volume, {node.info.name, node.node.meta.labels, csi.get()}) ==
            Reach::kElsewhere)
      facts.unreachable_claims.push_back(bound.claim.name);
  }
}

void VolumeBinding::assume(const kubeapi::Pod& pod, const Shape& shape, const NodeView& node,
                           Trial& trial) const {
  StorageState& storage = trial.cache().storage();
  const Symbol uid = pod.meta.uid;
  const VolumePlan plan = planVolumes(cache_, shape, node);
  // Pods may share a claim. Skip volumes that are already reserved, because rolling back this trial
  // must not undo another pod's reservation.
  for (const VolumePlan::Binding& binding : plan.bindings) {
    const Symbol volume = binding.volume->meta.name;
    if (storage.volume(volume)->assumed_claim) continue;
    const kubeapi::ObjectMeta& claim = binding.claim->meta;
    storage.assumeClaimed(volume, {claim.ns, claim.name, claim.uid}, uid);
    trial.onRollBack([&storage, volume, uid] { storage.revertVolume(volume, uid); });
  }
  for (const VolumePlan::Provision& provision : plan.provisions) {
    const ClaimKey claim = keyOf(*provision.claim);
    // Select no node for a claim that several nodes can share. That would force the other members
    // of the pod's gang onto this node.
    if (isSharedByNodes(*provision.claim) || storage.claim(claim)->selectedNode() != nullptr)
      continue;
    storage.assumeSelected(claim, node.info.name, uid);
    trial.onRollBack([&storage, claim, uid] { storage.revertClaim(claim, uid); });
  }
}

EventSet VolumeBinding::events() const {
  using enum ActionType;
  return {{EventResource::kNode, kAdd | kUpdateNodeLabel},
          {EventResource::kPersistentVolumeClaim, kAdd | kUpdate},
          {EventResource::kPersistentVolume, kAdd | kUpdate},
          {EventResource::kStorageClass, kAdd | kUpdate},
          {EventResource::kCsiNode, kAdd | kUpdateMigratedPlugins | kDelete},
          {EventResource::kCsiDriver, kUpdate},
          {EventResource::kCsiStorageCapacity, kAdd | kUpdate}};
}

bool VolumeBinding::queueingHint(const Shape& shape, const ClusterEvent& event) const {
  if (!shape.spec.volumes) return false;
  if (event.claim != nullptr) return usesClaim(shape, *event.claim);
  if (event.resource != EventResource::kNode) return true;
  return event.node != nullptr && check(shape, *event.node, 0).fit == placement::Fit::kFits;
}

VolumePlan planVolumes(const ClusterCache& cache, const Shape& shape, const NodeView& node) {
  VolumePlan plan;
  if (hasVolume(shape, isClaim)) plan.fits = judge(cache, shape, node, &plan) == 0;
  return plan;
}

}  // namespace stowage::scheduling
