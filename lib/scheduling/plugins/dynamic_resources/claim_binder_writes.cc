// The part of ClaimBinder that reconciles each claim, as the watch shows it, with what its pods
// need.
#include <fmt/format.h>

#include <algorithm>

#include "base/log.h"
#include "scheduling/devices/pod_claims.h"
#include "scheduling/plugins/dynamic_resources/claim_binder.h"

namespace stowage::scheduling {
namespace {

using kubeapi::ResourceClaim;
using ClaimState = PendingClaim::State;

// Binds share the writer's queue, and must not wait behind the claims of a thousand pods.
constexpr std::size_t kMaxUnanswered = 128;
constexpr base::Duration kFullWriterPause = std::chrono::milliseconds(20);
constexpr base::Duration kWatchTimeout = std::chrono::seconds(30);
constexpr base::Duration kPauseAfterError = std::chrono::seconds(5);
constexpr std::uint32_t kMaxUndoFailures = 10;

std::string claimName(const ClaimKey& key) { return key.ns.str() + "/" + key.name.str(); }

std::string versionOf(const CachedClaim& claim) {
  return claim.object == nullptr ? "absent" : claim.object->meta.resource_version;
}

bool hasClaimFinalizer(const ResourceClaim& claim) {
  return std::ranges::count(claim.meta.finalizers, kubeapi::kClaimFinalizer, &Symbol::view) > 0;
}

bool sameDevices(const kubeapi::AllocationPtr& a, const kubeapi::AllocationPtr& b) {
  return a != nullptr && b != nullptr &&
         std::ranges::equal(a->devices, b->devices, [](const auto& one, const auto& other) {
           return one.id == other.id && one.share_id == other.share_id;
         });
}

std::vector<kubeapi::ClaimConsumer> consumersWithout(
    const ResourceClaim& claim, const std::vector<PendingClaim::Leaving>& leaving) {
  std::vector<kubeapi::ClaimConsumer> consumers = claim.reserved_for;
  std::erase_if(consumers, [&](const auto& each) {
    return std::ranges::any_of(leaving, [&](const auto& one) { return one.pod.uid == each.uid; });
  });
  return consumers;
}

// Returns the device's condition of this type, or null if the driver has not set it to True.
const kubeapi::Condition* trueCondition(const ResourceClaim& claim,
                                        const kubeapi::AllocatedDevice& device,
                                        const Symbol& type) {
  for (const kubeapi::AllocatedDeviceStatus& status : claim.device_statuses) {
    if (status.id != device.id || (status.share_id && status.share_id != device.share_id)) continue;
    const kubeapi::Condition* condition = kubeapi::findCondition(status.conditions, type);
    if (condition != nullptr && condition->status.view() == "True") return condition;
  }
  return nullptr;
}

base::Result<bool> meetsBindingConditions(const ResourceClaim& claim) {
  bool met = true;
  for (const kubeapi::AllocatedDevice& device : claim.allocation->devices) {
    for (const Symbol& type : device.binding_failure_conditions) {
      if (const kubeapi::Condition* failure = trueCondition(claim, device, type))
        return base::fail(
            base::invalid(fmt::format("device binding failed: claim={}, reason={}, message={:?}",
                                      claim.meta.name.view(), failure->reason, failure->message)));
    }
    for (const Symbol& type : device.binding_conditions)
      met &= trueCondition(claim, device, type) != nullptr;
  }
  return met;
}

// A write that changes nothing causes no watch event, so the caller must not wait for one.
bool changesNothing(const SetClaimStatus& status, const CachedClaim& claim) {
  return status.allocate == nullptr && !status.deallocate && claim.object != nullptr &&
         status.reserved_for == claim.object->reserved_for;
}

std::string_view purposeOf(const ClaimWrite& change) {
  if (std::holds_alternative<CreateClaim>(change)) return "create claim for extended resources";
  const auto* status = std::get_if<SetClaimStatus>(&change);
  if (status == nullptr) return "add finalizer to claim";
  return status->allocate != nullptr ? "add allocation and reservation to claim"
                                     : "add reservation to claim";
}

}  // namespace

// `first` puts the claim at the front of the queue. It is set for claims already in progress.
void ClaimBinder::enqueue(const ClaimKey& key, bool first) {
  if (!std::exchange(claims_.at(key).queued, true))
    queue_.insert(first ? queue_.begin() : queue_.end(), key);
}

void ClaimBinder::begin(const ClaimKey& key) {
  PendingClaim& claim = claims_.at(key);
  claim.confirm_after = last_number_;
  enqueue(key, false);
}

void ClaimBinder::run() {
  if (queue_.empty() || std::exchange(running_, true)) return;
  try {
    while (!queue_.empty() && !paused_until_ && unanswered_ < kMaxUnanswered) {
      const ClaimKey key = std::move(queue_.front());
      queue_.pop_front();
      PendingClaim& claim = claims_.at(key);
      claim.queued = false;
      sync(key, claim);
    }
  } catch (...) {
    running_ = false;
    throw;
  }
  running_ = false;
}

void ClaimBinder::sync(const ClaimKey& key, PendingClaim& claim) {
  const CachedClaim cached = devices_.claim(key);
  const ResourceClaim* object = cached.object.get();
  using enum PendingClaim::State;
  const bool needs_version =
      claim.state == kWriting || claim.state == kAwaitingWatch || claim.state == kBackingOff;
  if (claim.state == kReadingPod || (needs_version && claim.version == versionOf(cached))) return;
  claim.state = claim.state == kWriting || claim.state == kOvertaken ? kOvertaken : kReady;
  claim.due = base::SteadyTime::max();
  if (claim.uid.empty() && object != nullptr && controllerUidOf(*object) == claim.last_pod.uid)
    claim.uid = object->meta.uid;
  if (claim.users.empty()) return syncUnused(key, claim, object);

  const auto changed = [&](std::string_view how) {
    rejectAll(claim.users, fmt::format("claim {} got {} in the meantime", claimName(key), how));
  };
  if (claim.extended && claim.uid.empty() && object == nullptr) {
    if (pods_.at(claim.users.front()).state != State::kReserved)
      write(key, claim, CreateClaim{*claim.extended});
  } else if (object == nullptr || object->meta.uid != claim.uid || object->meta.deletion_time) {
    changed("deleted");
  } else if (cached.allocation() == nullptr) {
    changed("deallocated elsewhere");
  } else if (!sameDevices(cached.allocation(), claim.allocation)) {
    changed("allocated elsewhere");
  } else if (!yieldsToOtherClaim(key, claim)) {
    if (!readsLeavingPod(key, claim, *object)) syncUsed(key, claim, *object);
  }
}

// Reads a pod from the API server before its reservation is removed, because the cache may not show
// yet that another leader has bound it. Returns whether the claim must wait for that read.
bool ClaimBinder::readsLeavingPod(const ClaimKey& key, PendingClaim& claim,
                                  const ResourceClaim& object) {
  const auto unsure = std::ranges::find_if(claim.leaving, [&](const PendingClaim::Leaving& each) {
    return !each.unbound && isReservedFor(object, each.pod.uid);
  });
  if (unsure == claim.leaving.end() || environment_.reader == nullptr) return false;
  if (reading_.contains(unsure->pod.uid) || environment_.reader->refetch(unsure->pod)) {
    reading_[unsure->pod.uid].push_back(key);
    claim.state = ClaimState::kReadingPod;
  } else {
    paused_until_ = environment_.clock.now() + kFullWriterPause;
    enqueue(key, true);
  }
  return true;
}

void ClaimBinder::podRead(const PodRef& ref, const std::optional<kubeapi::PodPtr>& pod) {
  const auto waiting = reading_.extract(ref.uid);
  if (waiting.empty()) return;
  const bool bound =
      pod && *pod != nullptr && (*pod)->meta.uid == ref.uid && !(*pod)->spec.node_name.empty();
  for (const ClaimKey& key : waiting.mapped()) {
    PendingClaim& claim = claims_.at(key);
    if (!pod) {
      claim.state = ClaimState::kBackingOff;
      claim.version = versionOf(devices_.claim(key));
      claim.due = dueIn(kPauseAfterError);
      continue;
    }
    std::erase_if(claim.leaving,
                  [&](const auto& each) { return bound && each.pod.uid == ref.uid; });
    for (PendingClaim::Leaving& each : claim.leaving) each.unbound |= each.pod.uid == ref.uid;
    claim.state = ClaimState::kReady;
    enqueue(key, true);
  }
  run();
}

void ClaimBinder::syncUsed(const ClaimKey& key, PendingClaim& claim, const ResourceClaim& object) {
  std::vector<kubeapi::ClaimConsumer> consumers = consumersWithout(object, claim.leaving);
  for (const Symbol& uid : claim.users) {
    const PendingPod& pod = pods_.at(uid);
    if (pod.state != State::kWaiting || isReservedFor(object, uid)) continue;
    if (consumers.size() >= kMaxClaimConsumers) {
      rejectAll({uid}, "resourceclaim in use");
      return;
    }
    consumers.push_back({{}, "pods", pod.ref.name, uid});
  }
  if (object.allocation == nullptr) {
    if (consumers.empty()) return;
    if (hasClaimFinalizer(object)) {
      if (holdsBeforeWrite(claim)) return;
      if (claim.decided &&
          devices_.inventory().countTaints(*claim.allocation) > claim.decided->taints) {
        rejectAll(claim.users,
                  fmt::format("a device of claim {} got tainted in the meantime", claimName(key)));
        return;
      }
      return write(key, claim, SetClaimStatus{std::move(consumers), claim.allocation});
    }
    SetClaimFinalizers change{object.meta.finalizers};
    change.finalizers.emplace_back(kubeapi::kClaimFinalizer);
    return write(key, claim, std::move(change));
  }
  // Without any consumer, nobody would clear the allocation after a crash.
  if (consumers.empty()) return;
  if (consumers != object.reserved_for ||
      (claim.confirm_after && claim.state != ClaimState::kOvertaken))
    return write(key, claim, SetClaimStatus{std::move(consumers), nullptr});
  if (claim.confirm_after) return;
  claim.leaving.clear();
  if (holdsBeforeBind(claim)) return;
  const base::Result<bool> met = meetsBindingConditions(object);
  if (!met) {
    rejectAll(claim.users, met.error().message());
  } else if (*met) {
    for (const Symbol& uid : std::vector(claim.users)) claimReady(uid, key);
  }
}

// Undoes the writes for the pods that have left. Like the controller manager, it clears only an
// allocation with the scheduler's finalizer.
void ClaimBinder::syncUnused(const ClaimKey& key, PendingClaim& claim,
                             const ResourceClaim* object) {
  if (devices_.forget(key)) {
    ClusterEvent event;
    event.resource = EventResource::kResourceClaim;
    event.actions = ActionType::kUpdate;
    event.label = "resource.k8s.io/ResourceClaimUpdate";
    environment_.handle.requeue(event);
  }
  const bool undo =
      !claim.leaving.empty() && claim.failures < kMaxUndoFailures && object != nullptr &&
      object->meta.uid == claim.uid &&
      (object->allocation == nullptr || sameDevices(object->allocation, claim.allocation));
  if (undo) {
    if (readsLeavingPod(key, claim, *object)) return;
    std::vector<kubeapi::ClaimConsumer> consumers = consumersWithout(*object, claim.leaving);
    const bool deletes = claim.extended && consumers.empty();
    if (deletes && hasClaimFinalizer(*object)) {
      SetClaimFinalizers change{object->meta.finalizers};
      std::erase(change.finalizers, Symbol(kubeapi::kClaimFinalizer));
      return write(key, claim, std::move(change));
    }
    if (deletes && !object->meta.deletion_time) return write(key, claim, DeleteClaim{});
    const bool clears = object->allocation != nullptr && consumers.empty() &&
                        (deletes || claim.clear_without_finalizer || hasClaimFinalizer(*object));
    if (clears || consumers != object->reserved_for)
      return write(key, claim, SetClaimStatus{std::move(consumers), nullptr, clears});
  }
  claims_.erase(key);
}

void ClaimBinder::write(const ClaimKey& key, PendingClaim& claim, ClaimWrite change) {
  if (!send(key, claim.last_pod, std::move(change))) return;
  claim.state = ClaimState::kWriting;
  claim.version = versionOf(devices_.claim(key));
  claim.number = last_number_;
}

// Returns false if the writer's queue is full. The claim is then synced again after a pause.
bool ClaimBinder::send(const ClaimKey& key, const PodRef& pod, ClaimWrite change) {
  if (environment_.writer->write({name(), pod, ++last_number_, key.ns, key.name,
                                  versionOf(devices_.claim(key)), std::move(change)})) {
    ++unanswered_;
    return true;
  }
  paused_until_ = environment_.clock.now() + kFullWriterPause;
  if (claims_.contains(key)) enqueue(key, true);
  return false;
}

void ClaimBinder::claimWritten(const ObjectWriteAnswer& answer) {
  const ClaimKey key{answer.write.ns, answer.write.name};
  const auto found = claims_.find(key);
  if (found == claims_.end() || found->second.number != answer.write.number) return;
  PendingClaim& claim = found->second;
  const auto& change = std::get<ClaimWrite>(answer.write.change);
  const auto* status = std::get_if<SetClaimStatus>(&change);
  const bool confirms = status != nullptr && answer.error.empty();
  if (confirms && claim.confirm_after < claim.number) claim.confirm_after.reset();
  if (claim.state == ClaimState::kOvertaken || (claim.state == ClaimState::kWriting && confirms &&
                                                changesNothing(*status, devices_.claim(key))))
    claim.state = ClaimState::kReady;
  if (claim.state != ClaimState::kWriting) return enqueue(key, true);
  const bool awaits_watch = answer.error.empty() || answer.conflict;
  claim.state = awaits_watch ? ClaimState::kAwaitingWatch : ClaimState::kBackingOff;
  claim.due = dueIn(awaits_watch ? kWatchTimeout : kPauseAfterError);
  if (awaits_watch) return;
  if (!rejectAll(claim.users,
                 fmt::format("{} {}: {}", purposeOf(change), claimName(key), answer.error))) {
    base::log().warn("could not give back a resource claim",
                     {{"claim", claimName(key)}, {"error", answer.error}});
  } else if (!answer.unknown) {
    // The write certainly failed, so skip the pause. If its outcome is unknown, the devices instead
    // stay reserved in the cache until the pause ends.
    claim.state = ClaimState::kReady;
    claim.due = base::SteadyTime::max();
  }
}

}  // namespace stowage::scheduling
