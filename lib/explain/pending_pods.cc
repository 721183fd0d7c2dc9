#include "explain/pending_pods.h"

#include <algorithm>
#include <tuple>

#include "explain/devices.h"
#include "explain/missing_input.h"
#include "explain/object_text.h"
#include "explain/pod_selection.h"
#include "explain/scheduler_traces.h"
#include "kubeapi/owners.h"
#include "scheduling/cache/gangs/membership.h"
#include "scheduling/shapes/shape.h"

namespace stowage::explain {
namespace {

using kubeapi::Pod;
using kubeapi::PodPtr;

// Returns whether two replicas must get the same answer. Thousands of them then need only one
// simulation.
bool waitsForSameReason(const Pod& a, const Pod& b, const snapshot::Snapshot& snapshot) {
  const kubeapi::OwnerReference* owner = kubeapi::controllerOf(a.meta);
  const kubeapi::OwnerReference* other = kubeapi::controllerOf(b.meta);
  if (owner == nullptr || other == nullptr || !(owner->uid == other->uid)) return false;
  const auto state = [&](const Pod& pod) {
    return std::tuple(pod.meta.ns, pod.spec.node_name, pod.spec.scheduler_name, pod.spec.priority,
                      pod.spec.scheduling_gates, isOverdue(pod, snapshot.taken),
                      scheduling::gangKeyOf(pod),
                      scheduling::shapeSpecOf(pod, false, snapshot.features));
  };
  // The labels must be equal too, because affinities and spread constraints select by them, and a
  // label may hold the index of a replica.
  return a.status.nominated_node.empty() && b.status.nominated_node.empty() &&
         a.meta.labels == b.meta.labels && state(a) == state(b) &&
         haveEquivalentClaims(snapshot.objects, a, b);
}

// All members of a gang that cannot start wait for the same reason.
bool waitsWithGang(const Pod& a, const Pod& b, const snapshot::Snapshot& snapshot) {
  const auto state = [&](const Pod& pod) {
    return std::tuple(scheduling::gangKeyOf(pod), pod.spec.node_name, pod.spec.scheduler_name,
                      pod.spec.scheduling_gates, isOverdue(pod, snapshot.taken));
  };
  return state(a) == state(b);
}

}  // namespace

PendingPods listPendingPods(const snapshot::Snapshot& snapshot, const std::string& ns,
                            const SnapshotOptions& options) {
  std::vector<PodPtr> pods;
  for (const PodPtr& pod : snapshot.objects.all<Pod>()) {
    if (isPending(*pod) && (ns.empty() || pod->meta.ns.view() == ns)) pods.push_back(pod);
  }
  // Sort by scheduler, because the explainer rebuilds its cluster whenever the scheduler changes.
  std::ranges::sort(pods, {}, [](const PodPtr& pod) {
    return std::tuple(pod->spec.scheduler_name.view(), pod->spec.node_name.view(),
                      pod->meta.ns.view(), pod->meta.name.view());
  });
  PendingPods list{ns, {}, summaryOf(snapshot)};
  SnapshotExplainer explainer(snapshot, options);
  bool gang_waits = false;
  for (std::size_t i = 0; i < pods.size(); ++i) {
    const Pod& pod = *pods[i];
    PendingPod entry;
    if (i > 0 && (gang_waits ? waitsWithGang : waitsForSameReason)(pod, *pods[i - 1], snapshot)) {
      entry = list.pods.back();
    } else {
      const Explanation found = explainer.explainPod(pods[i], Depth::kSentence);
      gang_waits = found.gang && !found.gang->fits;
      entry = {pod.meta.ns, {}, found.outcome, found.node, found.sentence};
      const std::string name = podName(pod);
      if (const std::size_t at = entry.reason.find(name); at != std::string::npos)
        entry.reason.replace(at, name.size(), "it");
    }
    entry.name = pod.meta.name;
    list.pods.push_back(std::move(entry));
  }
  std::ranges::sort(list.pods, {}, [](const PendingPod& pod) {
    return std::pair(pod.ns.view(), pod.name.view());
  });
  return list;
}

}  // namespace stowage::explain
