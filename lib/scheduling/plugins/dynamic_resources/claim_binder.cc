#include "scheduling/plugins/dynamic_resources/claim_binder.h"

#include <fmt/format.h>

#include <algorithm>

#include "placement/selection/text_hash.h"
#include "scheduling/devices/pod_claims.h"
#include "scheduling/plugins/dynamic_resources/dynamic_resources_args.h"

namespace stowage::scheduling {
namespace {

// The delay between a bind and the last check for device conflicts. By then another scheduler has
// written what it decided before it saw our allocation.
constexpr base::Duration kCheckAfterBind = std::chrono::seconds(10);

base::Counter& conflictCounter(base::MetricSink& metrics, const char* outcome) {
  return metrics.counter("stowage_scheduler_device_conflicts_total",
                         "Allocations whose device another claim held too, by outcome: yielded "
                         "(the pod is tried again) or bound (it was too late).",
                         {{"outcome", outcome}});
}

// Derives from `seed` an ID that has the format of a version 4 UUID.
Symbol shareId(const std::string& seed) {
  const std::string hex =
      fmt::format("{:016x}{:016x}", placement::hashOfText(seed), placement::hashOfText(seed + "/"));
  return fmt::format("{}-{}-4{}-8{}-{}", hex.substr(0, 8), hex.substr(8, 4), hex.substr(13, 3),
                     hex.substr(17, 3), hex.substr(20));
}

kubeapi::AllocationPtr stamped(kubeapi::Allocation allocation, const ClaimKey& key,
                               base::WallTime now) {
  allocation.time = now;
  std::size_t index = 0;
  for (kubeapi::AllocatedDevice& device : allocation.devices) {
    if (device.share_id)
      device.share_id = shareId(fmt::format("{}/{}/{}/{}", key.ns.view(), key.name.view(),
                                            now.time_since_epoch().count(), index++));
  }
  return std::make_shared<const kubeapi::Allocation>(std::move(allocation));
}

using ExtendedMappings = std::vector<kubeapi::ExtendedResourceMapping>;

ExtendedMappings mappingsOn(const DeviceNeeds& needs, const kubeapi::Node& node) {
  ExtendedMappings mappings;
  for (const ExtendedRequests& each : needs.extended) {
    if (isServedByClaim(each.resource, node))
      mappings.insert(mappings.end(), each.mappings.begin(), each.mappings.end());
  }
  return mappings;
}

// Returns whether the claim has exactly the mapped requests. They differ if a device plugin has
// come or gone since the claim was created.
bool servesExactly(const kubeapi::DeviceClaim& claim, const ExtendedMappings& mappings) {
  std::unordered_set<Symbol> names;
  for (const auto& mapping : mappings) names.insert(mapping.request);
  return names.size() == claim.requests.size() &&
         std::ranges::all_of(claim.requests,
                             [&](const auto& each) { return names.contains(each.name); });
}

}  // namespace

ClaimBinder::ClaimBinder(const BindingPluginEnvironment& environment)
    : environment_(environment),
      devices_(environment.cache.devices()),
      competitors_(environment.cache, environment.clock),
      yielded_(conflictCounter(environment.metrics, "yielded")),
      bound_in_conflict_(conflictCounter(environment.metrics, "bound")) {}

base::Status ClaimBinder::reserve(const PodOnNode& pod) {
  if (!pod.shape.spec.devices) return {};
  const DeviceNeeds& needs = *pod.shape.spec.devices;
  const kubeapi::Pod& object = *environment_.cache.find(pod.pod.uid)->pod;
  PodAllocation made = allocateForPod(devices_, object, needs, pod.node.node);
  if (made.result.outcome != dra::AllocateResult::Outcome::kAllocated)
    return {base::Code::kUnavailable, "the claims no longer fit the node"};
  std::vector<ClaimKey> keys = claimsOf(devices_, object).keys;
  ExtendedMappings mappings = mappingsOn(needs, pod.node.node);
  if (const auto earlier = devices_.extendedClaimOf(object); earlier && !needs.extended.empty()) {
    keys.push_back(keyOf(*earlier));
    made.extended = earlier->spec;
    if (needs.leftover || claims_.contains(keys.back()) ||
        !servesExactly(earlier->spec, mappings)) {
      postFilter(object, false);
      return {base::Code::kUnavailable,
              "claim " + keys.back().name.str() + " of an earlier attempt is being deleted"};
    }
  } else if (!made.extended.requests.empty()) {
    keys.push_back(made.claims.back());
    if (claims_.contains(keys.back()) || devices_.claim(keys.back()).object != nullptr)
      return {base::Code::kUnavailable,
              "claim " + keys.back().name.str() + " of an earlier attempt may still exist"};
  }
  const bool writes_status = !mappings.empty() || !object.status.extended_resource_claim.empty();
  if (keys.empty() && !writes_status) return {};
  if (environment_.writer == nullptr)
    return {base::Code::kUnavailable, "nothing here writes claims"};

  for (std::size_t i = 0; i < made.claims.size(); ++i)
    devices_.assume(made.claims[i], stamped(std::move(made.result.allocations[i]), made.claims[i],
                                            environment_.clock.wallNow()));
  PendingPod& pending = pods_[pod.pod.uid];
  pending.ref = pod.pod;
  pending.node = pod.node.info.name;
  pending.scheduler = pod.profile.scheduler_name;
  const auto& args = pod.profile.args.get<DynamicResourcesArgs>();
  pending.binding_timeout = args.binding_timeout;
  if (!environment_.alone) pending.yield_period = yieldPeriodOf(pod.profile);
  for (const ClaimKey& key : keys) join(pending, key);
  if (!mappings.empty()) claims_[keys.back()].extended = std::move(made.extended);
  pending.mappings = std::move(mappings);
  pending.writes_status = writes_status;
  return {};
}

void ClaimBinder::join(PendingPod& pod, const ClaimKey& key) {
  const CachedClaim& cached = devices_.claim(key);
  PendingClaim& claim = claims_[key];
  if (claim.users.empty()) {
    claim.uid = cached.object == nullptr ? Symbol() : cached.object->meta.uid;
    claim.allocation = cached.allocation();
    claim.failures = 0;
    claim.decided.reset();
    if (cached.assumed != nullptr)
      claim.decided = {pod.node, environment_.clock.now(), pod.yield_period,
                       jitterOf(pod.scheduler),
                       devices_.inventory().countTaints(*claim.allocation)};
  }
  claim.last_pod = pod.ref;
  claim.users.push_back(pod.ref.uid);
  std::erase_if(claim.leaving, [&](const auto& each) { return each.pod.uid == pod.ref.uid; });
  pod.claims.push_back(key);
  pod.unready.push_back(key);
  pod.has_binding_conditions |=
      std::ranges::any_of(claim.allocation->devices,
                          [](const auto& device) { return !device.binding_conditions.empty(); });
}

PreBindWork ClaimBinder::preBindPreFlight(const Symbol& pod) const {
  const auto found = pods_.empty() ? pods_.end() : pods_.find(pod);
  if (found == pods_.end()) return PreBindWork::kNone;
  return found->second.has_binding_conditions ? PreBindWork::kWaits : PreBindWork::kBrief;
}

void ClaimBinder::preBind(const Symbol& pod) {
  PendingPod& pending = pods_.at(pod);
  pending.state = State::kWaiting;
  if (pending.has_binding_conditions) {
    pending.due = dueIn(pending.binding_timeout);
    record(pending, false, "BindingConditionsPending",
           "waiting for binding conditions for device on node " + pending.node.str());
  }
  for (const ClaimKey& key : pending.claims) begin(key);
  if (pending.claims.empty()) writeStatus(pending);
  run();
}

void ClaimBinder::claimReady(const Symbol& uid, const ClaimKey& key) {
  const auto found = pods_.find(uid);
  if (found == pods_.end() || found->second.state != State::kWaiting) return;
  PendingPod& pod = found->second;
  std::erase(pod.unready, key);
  if (!pod.unready.empty()) return;
  if (!pod.writes_status) return finish(pod);
  writeStatus(pod);
}

void ClaimBinder::writeStatus(PendingPod& pod) {
  const ClaimKey key = pod.claims.empty() ? ClaimKey{pod.ref.ns, {}} : pod.claims.back();
  if (send(key, pod.ref, SetExtendedClaimStatus{pod.mappings})) {
    pod.state = State::kWritingStatus;
    pod.number = last_number_;
  } else if (pod.claims.empty()) {
    rejectAll({pod.ref.uid}, "too many writes wait");
  }
}

void ClaimBinder::finish(PendingPod& pod) {
  pod.state = State::kFinished;
  pod.due = base::SteadyTime::max();
  const Symbol uid = pod.ref.uid;  // the call may erase `pod`
  environment_.handle.finished(uid, *this, {});
}

void ClaimBinder::written(const ObjectWriteAnswer& answer) {
  if (unanswered_ > 0) --unanswered_;
  const PodRef& ref = answer.write.pod;
  const auto pod = pods_.find(ref.uid);
  if (pod == pods_.end() || pod->second.number != answer.write.number) {
    claimWritten(answer);
  } else if (answer.error.empty()) {
    finish(pod->second);
  } else {
    rejectAll({ref.uid}, fmt::format("update pod {}/{} ExtendedResourceClaimStatus: {}",
                                     ref.ns.view(), ref.name.view(), answer.error));
  }
  run();
}

// Returns false if no pod could be rejected, because all binds were already sent. `pods` is a copy,
// since each rejection calls unreserve().
bool ClaimBinder::rejectAll(std::vector<Symbol> pods, const std::string& error) {
  const bool was_running = std::exchange(running_, true);
  bool any = false;
  for (; !pods.empty(); pods.pop_back())
    any |= environment_.handle.reject(pods.back(), *this, error);
  running_ = was_running;
  return any;
}

void ClaimBinder::unreserve(const Symbol& pod, Unreserve why) {
  if (pods_.empty()) return;
  // If another client has bound the pod, its kubelet may use the claims.
  const CachedPod* cached = environment_.cache.find(pod);
  leave(pod, why == Unreserve::kFailed && (cached == nullptr || cached->assumed));
}

void ClaimBinder::postBind(const Symbol& pod) {
  if (preBindPreFlight(pod) == PreBindWork::kNone) return;
  bound_.push_back(pods_.at(pod));
  bound_.back().due =
      std::chrono::ceil<std::chrono::seconds>(environment_.clock.now() + kCheckAfterBind);
  leave(pod, false);
}

void ClaimBinder::leave(const Symbol& uid, bool undo) {
  const auto pod = pods_.extract(uid);
  if (pod.empty()) return;
  for (const ClaimKey& key : pod.mapped().claims) {
    PendingClaim& claim = claims_.at(key);
    std::erase(claim.users, pod.key());
    if (undo) claim.leaving.push_back({pod.mapped().ref});
    if (undo || claim.users.empty()) enqueue(key, true);
  }
  run();
}

// Undoes what earlier attempts wrote for the pod. With `frees`, it also clears allocations that
// restrict the pod's nodes and are reserved for no pod.
void ClaimBinder::postFilter(const kubeapi::Pod& pod, bool frees) {
  if (!frees && !pod.spec.has_resource_claims && devices_.extendedClaimOf(pod) == nullptr) return;
  if (environment_.writer == nullptr || pods_.contains(pod.meta.uid)) return;
  const auto give = [&](const kubeapi::ResourceClaim& object) -> PendingClaim& {
    PendingClaim& claim = claims_[keyOf(object)];
    if (claim.users.empty()) {
      claim.uid = object.meta.uid;
      claim.allocation = object.allocation;
      claim.last_pod = {pod.meta.ns, pod.meta.name, pod.meta.uid};
      claim.clear_without_finalizer = frees;
    }
    std::erase_if(claim.leaving, [&](const auto& each) { return each.pod.uid == pod.meta.uid; });
    claim.leaving.push_back({{pod.meta.ns, pod.meta.name, pod.meta.uid}});
    enqueue(keyOf(object), false);
    return claim;
  };
  for (const ClaimKey& key : claimsOf(devices_, pod).keys) {
    const kubeapi::ResourceClaimPtr& object = devices_.claim(key).object;
    if (object == nullptr || object->allocation == nullptr) continue;
    const bool in_the_way = object->reserved_for.empty() && restrictsNodes(*object->allocation);
    if (isReservedFor(*object, pod.meta.uid) || (frees && in_the_way)) give(*object);
  }
  if (const auto leftover = devices_.extendedClaimOf(pod))
    give(*leftover).extended = leftover->spec;
  run();
}

void ClaimBinder::onChange(const ResourceChange& change) {
  if (claims_.empty()) return;
  if (const auto* node = std::get_if<NodeChange>(&change);
      node != nullptr && node->after == nullptr) {
    const Symbol& name = node->before->meta.name;
    std::vector<Symbol> there;
    for (const auto& [uid, pod] : pods_) {
      if (pod.node == name) there.push_back(uid);
    }
    rejectAll(std::move(there), "node " + name.str() + " was deleted");
  } else if (const auto* claim = std::get_if<ObjectChange<kubeapi::ResourceClaim>>(&change)) {
    const ClaimKey key = keyOf(*claim->latest());
    const kubeapi::AllocationPtr& allocation = devices_.claim(key).allocation();
    if (allocation != nullptr && devices_.inventory().findConflict(*allocation) != nullptr) {
      for (const auto& [other, pending] : claims_) enqueue(other, true);
    }
    if (claims_.contains(key)) enqueue(key, true);
  }
  run();
}

void ClaimBinder::record(const PendingPod& pod, bool warning, const char* reason,
                         std::string note) const {
  if (environment_.events == nullptr) return;
  environment_.events->record(
      {warning, reason, "Scheduling", std::move(note), pod.ref, {}, {}, pod.scheduler});
}

base::SteadyTime ClaimBinder::dueIn(base::Duration delay) {
  const base::SteadyTime due = environment_.clock.now() + delay;
  next_due_ = std::min(next_due_, due);
  return due;
}

base::SteadyTime ClaimBinder::nextTimer() const {
  return std::min({next_due_, paused_until_.value_or(next_due_),
                   bound_.empty() ? next_due_ : bound_.front().due});
}

void ClaimBinder::runTimers() {
  const base::SteadyTime now = environment_.clock.now();
  for (; !bound_.empty() && bound_.front().due <= now; bound_.pop_front())
    checkBound(bound_.front());
  if (paused_until_ && *paused_until_ <= now) paused_until_.reset();
  if (now < next_due_) return run();
  next_due_ = base::SteadyTime::max();
  const auto isDue = [&](base::SteadyTime& due) {
    const bool passed = due <= now;
    if (passed) due = base::SteadyTime::max();
    next_due_ = std::min(next_due_, due);
    return passed;
  };
  std::vector<Symbol> timed_out;
  for (auto& [uid, pod] : pods_) {
    if (isDue(pod.due)) timed_out.push_back(uid);
  }
  std::vector<Symbol> unconfirmed;
  for (auto& [key, claim] : claims_) {
    if (!isDue(claim.due)) continue;
    const auto ended = std::exchange(claim.state, PendingClaim::State::kReady);
    if (ended != PendingClaim::State::kHolding) ++claim.failures;
    if (ended == PendingClaim::State::kAwaitingWatch)
      unconfirmed.insert(unconfirmed.end(), claim.users.begin(), claim.users.end());
    enqueue(key, true);
  }
  rejectAll(std::move(timed_out), "device binding timeout");
  rejectAll(std::move(unconfirmed),
            "the watch of resourceclaims has not shown the scheduler's write");
  run();
}

}  // namespace stowage::scheduling
