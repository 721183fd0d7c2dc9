// The other direction of kubeapi/decode.h: objects as JSON that decodes to the same value. So there
// is nothing in it that scheduling does not read: no environment variables, commands or secrets,
// and of annotations only those of kubeapi/kept_annotations.h. Pure functions.
#pragma once

#include "kubeapi/json_out.h"
#include "kubeapi/node.h"
#include "kubeapi/pod.h"
#include "kubeapi/pod_group.h"
#include "kubeapi/policy.h"
#include "kubeapi/resource_claims.h"
#include "kubeapi/storage.h"
#include "kubeapi/workloads.h"

namespace stowage::kubeapi {

// Each adds the members of the object, but for apiVersion and kind.
void encode(const Namespace& object, JsonOut& out);
void encode(const Node& object, JsonOut& out);
void encode(const Pod& object, JsonOut& out);
void encode(const PodDisruptionBudget& object, JsonOut& out);
void encode(const PersistentVolumeClaim& object, JsonOut& out);
void encode(const PersistentVolume& object, JsonOut& out);
void encode(const StorageClass& object, JsonOut& out);
void encode(const CsiNode& object, JsonOut& out);
void encode(const CsiDriver& object, JsonOut& out);
void encode(const CsiStorageCapacity& object, JsonOut& out);
void encode(const VolumeAttachment& object, JsonOut& out);
void encode(const ResourceSlice& object, JsonOut& out);
void encode(const DeviceClass& object, JsonOut& out);
void encode(const DeviceTaintRule& object, JsonOut& out);
void encode(const ResourceClaim& object, JsonOut& out);
void encode(const Service& object, JsonOut& out);
void encode(const ReplicationController& object, JsonOut& out);
void encode(const ReplicaSet& object, JsonOut& out);
void encode(const StatefulSet& object, JsonOut& out);
void encode(const PodGroup& object, JsonOut& out);
void encode(const CoschedulingPodGroup& object, JsonOut& out);
void encode(const VolcanoPodGroup& object, JsonOut& out);

// Parts that several types share.
void encodeMeta(const ObjectMeta& meta, JsonOut& out);
void encodeLabels(std::string_view name, const Labels& labels, JsonOut& out);
void encodeTime(std::string_view name, const std::optional<base::WallTime>& time, JsonOut& out);
void encodeConditions(const std::vector<Condition>& conditions, JsonOut& out);
void encodeResources(std::string_view name, const ResourceList& list, JsonOut& out);
void encodeRequirements(std::string_view name, const std::vector<SelectorRequirement>& requirements,
                        JsonOut& out);
void encodeSelector(std::string_view name, const std::optional<LabelSelector>& selector,
                    JsonOut& out);
void encodeNodeTerm(const NodeSelectorTerm& term, JsonOut& out);
void encodeNodeSelector(std::string_view name, const std::optional<NodeSelector>& selector,
                        JsonOut& out);
// Only writes to the API server carry the parameters of opaque configuration: they may be secret.
enum class OpaqueParameters : bool { kLeftOut, kWritten };
void encodeAllocation(const Allocation& allocation, OpaqueParameters parameters, JsonOut& out);
void encodeDeviceClaim(const DeviceClaim& claim, JsonOut& out);
void encodeConsumers(const std::vector<ClaimConsumer>& consumers, JsonOut& out);
std::string_view nameOf(TaintEffect effect);

}  // namespace stowage::kubeapi
