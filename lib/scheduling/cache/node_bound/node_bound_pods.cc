#include "scheduling/cache/node_bound/node_bound_pods.h"

#include <algorithm>
#include <utility>

#include "conventions/pod_marks.h"
#include "kubeapi/owners.h"
#include "scheduling/cache/cluster_cache.h"

namespace stowage::scheduling {
namespace {

using placement::NodeIndex;

bool isOfJobOrNode(const kubeapi::Pod& pod) {
  const kubeapi::OwnerReference* owner = kubeapi::controllerOf(pod.meta);
  return (owner != nullptr && owner->kind.view() == "Job") || conventions::belongsToNode(pod);
}

bool mayBeBound(const kubeapi::Pod& pod) {
  const kubeapi::PodSpec& spec = pod.spec;
  return (!spec.volumes.empty() || !spec.node_selector.empty() || spec.affinity.node_required) &&
         !isOfJobOrNode(pod);
}

NodeTies tiesOf(const kubeapi::Pod& pod) {
  return {pod.spec.node_selector, pod.spec.affinity.node_required, pod.meta.ns, pod.spec.volumes};
}

}  // namespace

NodeBoundPods::NodeBoundPods(ClusterCache& cache)
    : cache_(cache),
      finder_(cache.peers().topology(), cache.storage()),
      expected_(cache.stateForScores(), cache.storage(), finder_) {}

void NodeBoundPods::onStorageChange(const StorageChange& change) {
  if (const auto* claim = std::get_if<ObjectChange<kubeapi::PersistentVolumeClaim>>(&change))
    expected_.claimChanged(keyOf(*claim->latest()));
  const auto* volume = std::get_if<ObjectChange<kubeapi::PersistentVolume>>(&change);
  if (volume == nullptr) return;
  if (volume->after != nullptr) finder_.learnFrom(volume->after);
  for (const ClaimKey& claim : cache_.storage().claimsOn(volume->latest()->meta.name))
    expected_.claimChanged(claim);
}

// Any node can change which selectors match only one node, and finding that out reads all pods.
// update() therefore waits until a 64th of the nodes have changed, or for one call for each node.
void NodeBoundPods::onNodeChange() { staleness_ += 64; }

void NodeBoundPods::setCordoned(const Symbol& node, bool is_cordoned) {
  if (!finder_.setCordoned(node, is_cordoned)) return;
  onNodeChange();
  if (!is_cordoned) return;
  // A drain evicts these pods, and others may be replaced first. So their room is needed at once.
  const NodeIndex index = cache_.state().findNode(node);
  for (const CachedPod* pod : cache_.nodeAt(index).pods) {
    if (mayBeBound(*pod->pod) && finder_.find(tiesOf(*pod->pod)) != index) onAbsentPod(pod->pod);
  }
}

void NodeBoundPods::update() {
  if (staleness_ > 0) ++staleness_;
  const bool checks_all = staleness_ > cache_.nodeCount();
  if (checks_all) expected_.nodesChanged();
  expected_.update();
  if (!checks_all) return;
  staleness_ = 0;
  ++epoch_;
  placement::ClusterState& state = cache_.stateForScores();
  for (NodeIndex node = 0; node < rooms_.size(); ++node) {
    if (state.present(node) && rooms_[node].node_version == state.nodeVersion(node) &&
        rooms_[node].room != computeRoom(node))
      state.touch(node);
  }
}

void NodeBoundPods::onAbsentPod(const kubeapi::PodPtr& pod) {
  // A batch pod will not return unless somebody has stopped it, even if its claim stays.
  if (!mayBeBound(*pod) || (pod->spec.runs_to_completion && !pod->meta.deletion_time)) return;
  if (const NodeIndex node = finder_.find(tiesOf(*pod)); node != placement::kNoNode)
    expected_.remember(pod, cache_.nodeAt(node));
}

bool NodeBoundPods::isBound(CachedPod& pod) const {
  if (pod.unbound_epoch == epoch_) return false;
  if (mayBeBound(*pod.pod) && finder_.isBoundTo(tiesOf(*pod.pod), pod.node->index)) return true;
  // Claims can change at any time, so only the result for selectors is cached.
  if (pod.pod->spec.volumes.empty()) pod.unbound_epoch = epoch_;
  return false;
}

RoomNeed NodeBoundPods::needWithNewVolume(const kubeapi::Pod& pod) const {
  const auto is_new = [&](const kubeapi::PodVolume& volume) {
    if (volume.kind != kubeapi::PodVolume::Kind::kClaim) return false;
    const StorageState::Claim* claim = cache_.storage().claim({pod.meta.ns, volume.claim_name});
    return claim == nullptr || claim->object->volume_name.empty();
  };
  // A Job counts here, because it may prepare the volume for a database of the same size.
  if (std::ranges::none_of(pod.spec.volumes, is_new) || conventions::belongsToNode(pod))
    return RoomNeed::kNone;
  return expected_.surges(pod) ? RoomNeed::kGrowthAndSurge : RoomNeed::kGrowth;
}

void NodeBoundPods::addRequests(const kubeapi::PodPtr& pod, BoundPods& to) const {
  if (pod == nullptr) return;
  const ResolvedRequests requests(
      cache_.resources(),
      kubeapi::podRequests(*pod, kubeapi::RequestSource::kSpec, cache_.features()).amounts, 0, 0);
  std::ranges::copy(requests.amounts().amounts, std::back_inserter(to.next_requests));
  std::ranges::copy(kubeapi::hostPorts(*pod), std::back_inserter(to.ports));
  to.has_claims |= !firstClaimOf(*pod).empty();
}

std::vector<BoundPods> NodeBoundPods::podsOn(NodeIndex node) const {
  const NodeInfo& info = cache_.nodeAt(node);
  std::vector<BoundPods> all;
  std::vector<const CachedPod*> counted;
  for (const auto& [key, expected] : expected_.on(info.name)) {
    const ExpectedPods::Workload& workload = *expected.workload;
    BoundPods pods{.absent = expected.pods,
                   .surges = workload.surges,
                   .has_claims = !workload.pods.claim_templates.empty()};
    for (const CachedPod* pod : info.pods) {
      if (!workload.owns(*pod->pod) || isOfJobOrNode(*pod->pod)) continue;
      const bool is_new = std::ranges::count(counted, pod) == 0;
      counted.push_back(pod);
      if (pod->role == PodRole::kTerminating) {
        addRequests(pod->pod, pods);
        continue;
      }
      --pods.absent;
      if (is_new) pods.running.push_back(pod);
    }
    // If the workload has more pods than it wants, its surge pod is already here.
    pods.surges &= pods.absent >= 0;
    pods.absent = std::max<std::int64_t>(pods.absent, 0);
    addRequests(workload.pods.pod, pods);
    if (pods.absent > 0) addRequests(workload.departed, pods);
    pods.has_claims |= !firstClaimOf(workload.example()).empty();
    all.push_back(std::move(pods));
  }
  for (CachedPod* pod : info.pods) {
    if (!isBound(*pod) || std::ranges::count(counted, pod) > 0) continue;
    BoundPods& pods = all.emplace_back(BoundPods{.surges = expected_.surges(*pod->pod)});
    addRequests(pod->pod, pods);
    if (pod->role == PodRole::kTerminating) {
      pods.absent = 1;
    } else {
      pods.running = {pod};
    }
  }
  return all;
}

Room NodeBoundPods::computeRoom(NodeIndex node) const {
  const std::vector<BoundPods> pods = podsOn(node);
  return pods.empty() ? Room() : Room(cache_.view(cache_.nodeAt(node)), pods);
}

const Room& NodeBoundPods::roomOn(NodeIndex node) {
  if (node >= rooms_.size()) rooms_.resize(cache_.state().slots());
  KnownRoom& known = rooms_[node];
  if (const std::uint64_t version = cache_.state().nodeVersion(node); known.node_version != version)
    known = {version, computeRoom(node)};
  return known.room;
}

placement::RoomTaken NodeBoundPods::roomTakenOn(NodeIndex node, const placement::Requests& requests,
                                                std::span<const kubeapi::HostPort> ports,
                                                RoomNeed own) {
  if (const Room& room = roomOn(node); !room.empty()) return room.takenBy(requests, ports, own);
  if (own == RoomNeed::kNone) return {};
  return Room(cache_.view(cache_.nodeAt(node)), {}).takenBy(requests, ports, own);
}

}  // namespace stowage::scheduling
