// The part of ClaimBinder that prevents two schedulers from allocating the same device.
// A freed device wakes both schedulers, and kube-scheduler never yields (gives up an allocation).
// So Stowage delays its write while a competing pod of another scheduler is pending. Yielding after
// the write is less safe: kube-scheduler keeps allocated devices in a set, and considers a device
// free once either claim has released it. Source: plugins/dynamicresources/allocateddevices.go,
// v1.37.3.
#include <fmt/format.h>

#include <algorithm>

#include "placement/selection/text_hash.h"
#include "scheduling/plugins/dynamic_resources/claim_binder.h"

namespace stowage::scheduling {
namespace {

constexpr std::uint64_t kMaxJitterMs = 2000;
constexpr base::Duration kYieldsInARow = std::chrono::minutes(1);
// How many yield periods to wait for a competing pod that is nominated to the node. kube-scheduler
// nominates a pod while it writes the pod's claims.
constexpr int kPeriodsForNominated = 5;

}  // namespace

// Two instances of Stowage with the same backoff would yield to each other for ever. All members of
// a gang get the same jitter: otherwise each gang would write one of its claims first.
base::Duration ClaimBinder::jitterOf(const std::string& scheduler) const {
  if (yields_ < 2 || environment_.clock.now() - last_yield_ > kYieldsInARow) return {};
  const auto random = placement::hashOfText(fmt::format("{}/{}", yields_, scheduler));
  return std::chrono::milliseconds(random % kMaxJitterMs);
}

bool ClaimBinder::holdUntil(PendingClaim& claim, base::SteadyTime end) {
  const base::Duration rest = end - environment_.clock.now();
  if (rest <= base::Duration::zero()) return false;
  claim.state = PendingClaim::State::kHolding;
  claim.due = dueIn(rest);
  return true;
}

// Returns whether the write must wait. The yield period starts at the decision, so the members of a
// gang wait concurrently.
bool ClaimBinder::holdsBeforeWrite(PendingClaim& claim) {
  if (!claim.decided) return false;
  const PendingClaim::Decided& decided = *claim.decided;
  const base::SteadyTime now = environment_.clock.now();
  const base::SteadyTime begin = decided.at + decided.jitter;
  const base::Duration period = decided.yield_period;
  const auto any = [](const Competitors::Waiting&) { return true; };
  const auto is_nominated = [&](const Competitors::Waiting& other) {
    return other.pod->status.nominated_node == decided.node;
  };
  if (now < begin + period && (competitors_.anyWaits(*claim.allocation, decided.node, any) ||
                               competitors_.anyIsBound(decided.node)))
    return holdUntil(claim, begin + period);
  if (now < begin + kPeriodsForNominated * period &&
      competitors_.anyWaits(*claim.allocation, decided.node, is_nominated))
    return holdUntil(claim, now + period);
  return false;
}

// Returns whether the bind must wait. If a competing pod appeared after the decision, its scheduler
// has not yet had a full yield period to write its allocation.
bool ClaimBinder::holdsBeforeBind(PendingClaim& claim) {
  if (!claim.decided) return false;
  PendingClaim::Decided& decided = *claim.decided;
  const base::SteadyTime now = environment_.clock.now();
  if (!decided.shown_at) decided.shown_at = now;
  const base::SteadyTime end = *decided.shown_at + decided.yield_period;
  const auto is_new = [&](const Competitors::Waiting& other) {
    return other.since + decided.yield_period > now;
  };
  return now < end &&
         (competitors_.anyWaits(*claim.allocation, decided.node, is_new) ||
          competitors_.anyIsBound(decided.node)) &&
         holdUntil(claim, end);
}

// The scheduler yields on any conflict, even if it allocated first.
bool ClaimBinder::yieldsToOtherClaim(const ClaimKey& key, const PendingClaim& claim) {
  const CachedClaim& cached = devices_.claim(key);
  const kubeapi::DeviceId* device = devices_.inventory().findConflict(*cached.allocation());
  const auto runs = [&](const kubeapi::ClaimConsumer& consumer) {
    return !pods_.contains(consumer.uid) && environment_.cache.find(consumer.uid) != nullptr;
  };
  if (device == nullptr || std::ranges::any_of(cached.object->reserved_for, runs)) return false;
  const base::SteadyTime now = environment_.clock.now();
  yields_ = now - std::exchange(last_yield_, now) > kYieldsInARow ? 1 : yields_ + 1;
  const std::string name = device->text();
  const PendingPod first = pods_.at(claim.users.front());
  if (!rejectAll(
          claim.users,
          fmt::format("claim {}/{}: device {} got allocated to another claim in the meantime",
                      key.ns.view(), key.name.view(), name)))
    return true;
  yielded_.increment();
  record(first, false, "DeviceYielded",
         fmt::format("another scheduler has allocated device {}; the pod is tried again", name));
  return true;
}

void ClaimBinder::checkBound(const PendingPod& pod) {
  for (const ClaimKey& key : pod.claims) {
    const kubeapi::ResourceClaimPtr& claim = devices_.claim(key).object;
    if (claim == nullptr || claim->allocation == nullptr || !isReservedFor(*claim, pod.ref.uid))
      continue;
    const kubeapi::DeviceId* device = devices_.inventory().findConflict(*claim->allocation);
    if (device == nullptr) continue;
    bound_in_conflict_.increment();
    record(pod, true, "DeviceConflict",
           fmt::format("device {} of claim {} is also allocated to another claim; delete one of "
                       "the pods, and let only one scheduler allocate the devices of node {}",
                       device->text(), key.name.view(), pod.node.view()));
  }
}

}  // namespace stowage::scheduling
