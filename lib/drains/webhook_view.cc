#include "drains/webhook_view.h"

#include "drains/drain_signs.h"
#include "drains/eviction_holds.h"
#include "snapshot/pod_moves.h"

namespace stowage::drains {
namespace {

void addLatestReleasedPod(const WebhookCluster& cluster, snapshot::Snapshot& snapshot) {
  kubeapi::PodPtr latest;
  base::WallTime latest_since;
  for (const kubeapi::PodPtr& pod : cluster.podsByKey(snapshot::kReleased)) {
    const base::WallTime since = snapshot::releaseOf(*pod)->since;
    if (since <= latest_since || !snapshot::isActive(*pod)) continue;
    latest = pod;
    latest_since = since;
  }
  if (latest != nullptr) snapshot.objects.put(latest);
}

}  // namespace

// The first key is the pod's Deployment. All released pods share a second key.
std::vector<std::string> indexKeysOf(const kubeapi::Pod& pod) {
  if (const auto release = snapshot::releaseOf(pod))
    return {rebalancing::workloadKeyOf(snapshot::givenBack(pod, *release)), snapshot::kReleased};
  return planning::isOfDeployment(pod) ? std::vector<std::string>{rebalancing::workloadKeyOf(pod)}
                                       : std::vector<std::string>();
}

bool WebhookView::isClosed(const Symbol& name) const {
  const kubeapi::NodePtr found = cluster_.node(name);
  return found != nullptr && isCordonedOrDraining(*found);
}

snapshot::Snapshot WebhookView::snapshotFor(const kubeapi::PodPtr& pod) const {
  snapshot::Snapshot snapshot;
  snapshot.taken = clock_.wallNow();
  const auto release = snapshot::releaseOf(*pod);
  const kubeapi::Pod owned = release ? snapshot::givenBack(*pod, *release) : *pod;
  if (!planning::isOfDeployment(owned)) return snapshot;
  // A ReplicaSet creates a pod before it updates its status. Reading the status first avoids
  // mistaking a new pod for a refused one.
  cluster_.addRelatedObjects(owned, snapshot);
  if (!release) addLatestReleasedPod(cluster_, snapshot);
  const auto add = [&](const kubeapi::PodPtr& each) {
    kubeapi::NodePtr found = cluster_.node(each->spec.node_name);
    snapshot.objects.put(each);
    if (found != nullptr) snapshot.objects.put(found);
    return found;
  };
  for (const kubeapi::PodPtr& sibling : cluster_.podsByKey(workloadKeyOf(owned))) {
    // One such pod decides the answer, and a Deployment can have thousands.
    if (keepsServing(*sibling, add(sibling).get()) && !snapshot::hasSurgeDeletionCost(*sibling))
      break;
  }
  add(pod);
  return snapshot;
}

}  // namespace stowage::drains
