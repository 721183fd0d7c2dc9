#include "drains/quota_shortages.h"

#include <fmt/format.h>

#include <unordered_map>
#include <utility>

#include "drains/durations.h"
#include "kubeapi/owners.h"
#include "rebalancing/job_rules.h"
#include "snapshot/pod_moves.h"

namespace stowage::drains {
namespace {

struct OwnedPods {
  std::size_t active = 0;
  std::size_t ready = 0;
};

bool failsToCreatePods(snapshot::ControllerKind kind, const kubeapi::WorkloadController& controller,
                       const OwnedPods& pods) {
  using enum snapshot::ControllerKind;
  if (controller.meta.deletion_time || controller.paused || kind == kDeployment) return false;
  // After a failure, a Job delays its next pod on purpose.
  if (kind == kJob)
    return controller.job.failed == 0 && pods.active < rebalancing::podsWantedBy(controller.job);
  // These may be waiting for one pod to become ready before they create the next.
  if ((kind == kStatefulSet || kind == kStatefulGroup) && pods.ready < pods.active) return false;
  return std::cmp_less(pods.active, controller.replicas.value_or(0));
}

}  // namespace

void QuotaShortages::observe(const MoveRules& rules, const std::set<Symbol>& namespaces,
                             const std::set<Symbol>& ignored, const std::set<Symbol>& surging) {
  now_ = rules.snapshot().taken;
  auto before = std::exchange(shortages_, {});
  if (namespaces.empty()) return;
  std::unordered_map<Symbol, OwnedPods> owned;
  for (const kubeapi::PodPtr& pod : rules.snapshot().objects.all<kubeapi::Pod>()) {
    const kubeapi::OwnerReference* owner = kubeapi::controllerOf(pod->meta);
    if (owner == nullptr || !snapshot::isActive(*pod)) continue;
    ++owned[owner->uid].active;
    owned[owner->uid].ready += snapshot::countsAsReady(*pod) ? 1 : 0;
  }
  for (const snapshot::ControllerResource& resource : snapshot::kControllerResources) {
    for (const auto& controller : rules.snapshot().controllers.of(resource.id).objects.all()) {
      const kubeapi::ObjectMeta& meta = controller->meta;
      if (!namespaces.contains(meta.ns) || ignored.contains(meta.uid) ||
          !failsToCreatePods(resource.id, *controller, owned[meta.uid]))
        continue;
      const auto known = before[meta.ns].find(meta.uid);
      shortages_[meta.ns][meta.uid] = {
          fmt::format("{} {}", resource.kind, kubeapi::objectKey(meta)),
          known == before[meta.ns].end() ? now_ : known->second.since, surging.contains(meta.uid)};
    }
  }
}

const QuotaShortages::Shortage* QuotaShortages::recentIn(const Symbol& ns, bool for_drain) const {
  const auto found = shortages_.find(ns);
  if (found == shortages_.end()) return nullptr;
  for (const auto& [uid, shortage] : found->second) {
    const base::Duration age = now_ - shortage.since;
    if (age < kMinShortage || (for_drain && shortage.lacks_surge_pod)) continue;
    if (age < turnLimits(for_drain).quota_wait) return &shortage;
  }
  return nullptr;
}

}  // namespace stowage::drains
