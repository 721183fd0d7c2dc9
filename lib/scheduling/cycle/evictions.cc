#include "scheduling/cycle/evictions.h"

#include <algorithm>
#include <utility>

#include "base/log.h"
#include "scheduling/algorithm/nominated_pods.h"
#include "scheduling/cache/trial.h"
#include "scheduling/state/nominations.h"

namespace stowage::scheduling {
namespace {

constexpr std::string_view kVictimDeleted = "AssignedPodDelete";

std::string namespacedName(const PodRef& pod) { return pod.ns.str() + "/" + pod.name.str(); }

}  // namespace

Evictions::PendingPreemption Evictions::pendingFor(
    const kubeapi::Pod& preemptor, std::uint32_t profile, const Symbol& node,
    const std::vector<kubeapi::PodPtr>& victims) const {
  PendingPreemption pending;
  pending.preemptor = refOf(preemptor);
  pending.profile = profile;
  pending.node = node;
  for (const kubeapi::PodPtr& victim : victims) {
    if (const CachedPod* known = context_.cache.find(victim->meta.uid))
      pending.victims.push_back({refOf(*victim), known->node->name});
  }
  return pending;
}

bool Evictions::start(QueuedPod& entry, const Symbol& node,
                      const std::vector<kubeapi::PodPtr>& victims, const PodStatusPatch& patch) {
  const kubeapi::PodPtr pod = entry.pod;
  if (!context_.ports.evictor->nominate(patch)) return false;
  pending_.insert_or_assign(pod->meta.uid, pendingFor(*pod, entry.profile, node, victims));
  context_.queue.hold(entry);
  nominate(context_, pod, node);
  clearLowerNominations(*pod, node);
  reportLoops(entry, node, victims);
  return true;
}

void Evictions::startGang(std::span<const PodStatusPatch> nominations,
                          const std::vector<kubeapi::PodPtr>& victims,
                          std::function<bool()> still_helps) {
  const Symbol first = nominations.front().pod.uid;
  const auto nodeOf = [](const PodStatusPatch& patch) {
    return Symbol(patch.nominated_node.value_or(""));
  };
  const QueuedPod& first_entry = *context_.queue.find(first);
  PendingPreemption& pending = pending_[first] =
      pendingFor(*first_entry.pod, first_entry.profile, nodeOf(nominations.front()), victims);
  pending.still_helps = std::move(still_helps);
  pending.nominating = 0;
  for (const PodStatusPatch& patch : nominations) {
    QueuedPod& entry = *context_.queue.find(patch.pod.uid);
    pending.members.push_back(patch.pod.uid);
    context_.queue.hold(entry);
  }
  for (const PodStatusPatch& patch : nominations) {
    if (!context_.ports.evictor->nominate(patch)) {
      pending.failure = "too many calls wait for the API server";
      break;
    }
    ++pending.nominating;
    preemptor_of_[patch.pod.uid] = first;
    const kubeapi::PodPtr pod = context_.queue.find(patch.pod.uid)->pod;
    nominate(context_, pod, nodeOf(patch));
    clearLowerNominations(*pod, nodeOf(patch));
  }
  if (pending.nominating == 0) return finish(first);
  reportLoops(*context_.queue.find(first), pending.node, victims);
}

void Evictions::startForResize(const kubeapi::Pod& pod, std::uint32_t profile,
                               const std::vector<kubeapi::PodPtr>& victims) {
  PendingPreemption& pending = pending_[pod.meta.uid] =
      pendingFor(pod, profile, pod.spec.node_name, victims);
  pending.nominating = 0;
  clearLowerNominations(pod, pending.node);
  for (const Victim& victim : pending.victims) evict(pending, victim);
  if (pending.unanswered == 0) return finish(pod.meta.uid);
  context_.metrics.preempted(pending.victims.size());
}

bool Evictions::isPreemptingOn(const Symbol& node) const {
  return std::ranges::any_of(pending_, [&](const auto& each) { return each.second.node == node; });
}

// Our pods of lower priority that are nominated there look for another node at once. The
// nominations of other schedulers are theirs to clear.
void Evictions::clearLowerNominations(const kubeapi::Pod& preemptor, const Symbol& node) {
  const std::vector<Reservation> nominated = context_.nominator.on(node);
  for (const Reservation& reservation : nominated) {
    const kubeapi::PodPtr& pod = reservation.pod;
    if (pod->spec.priority >= preemptor.spec.priority) continue;
    QueuedPod* entry = context_.queue.find(pod->meta.uid);
    if (entry == nullptr || entry->held) continue;
    nominate(context_, pod, Symbol());
    reporter_.clearNomination(*pod);
    context_.queue.requeue(*entry, kVictimDeleted);
  }
}

// Notices when another scheduler and we undo each other's preemptions (preemption_loops.h).
void Evictions::reportLoops(const QueuedPod& preemptor, const Symbol& node,
                            const std::vector<kubeapi::PodPtr>& victims) {
  std::vector<kubeapi::PodPtr> foreign;
  for (const kubeapi::PodPtr& victim : victims) {
    if (state_.isForeign(*victim)) foreign.push_back(victim);
  }
  const std::string& scheduler = context_.profiles[preemptor.profile]->schedulerName();
  const base::SteadyTime now = context_.clock.now();
  for (const auto& loop : state_.loops().preempting(*preemptor.pod, foreign, now)) {
    context_.metrics.preemptionLoopFound();
    reporter_.preemptionLoop(*preemptor.pod, *loop.victim, node, loop.rounds, loop.pause,
                             scheduler);
  }
}

void Evictions::nominationFinished(const PodRef& pod, WriteOutcome outcome,
                                   const std::string& message) {
  const auto member = preemptor_of_.extract(pod.uid);
  const Symbol preemptor = member.empty() ? pod.uid : member.mapped();
  const auto found = pending_.find(preemptor);
  if (found == pending_.end() || found->second.nominating == 0) return;
  PendingPreemption& pending = found->second;
  if (outcome != WriteOutcome::kDone)
    pending.failure = message.empty() ? "the nomination could not be written" : message;
  if (--pending.nominating > 0) return;
  if (pending.failure.empty()) evictAll(pending);
  if (pending.unanswered == 0) finish(preemptor);
}

// Returns whether the preemptor now fits without evictions. The cluster may have changed while the
// nomination was written.
bool Evictions::fitsAlready(const PendingPreemption& pending) const {
  const QueuedPod* entry = context_.queue.find(pending.preemptor.uid);
  const placement::NodeIndex node = context_.cache.state().findNode(pending.node);
  if (entry == nullptr || node == placement::kNoNode) return false;
  const Attempt attempt{*entry->pod, entry->shape};
  const auto result =
      checkWithNominated(cluster_, *context_.profiles[pending.profile], attempt, node);
  return result.fit == placement::Fit::kFits || fitsElsewhere(*entry);
}

// The queue does not requeue a pod during its preemption. If an event such as a new node arrived in
// that time, this checks whether the pod now fits anywhere.
bool Evictions::fitsElsewhere(const QueuedPod& entry) const {
  // Nodes that extenders rejected look feasible here.
  if (!entry.requeued_in_hold || (entry.unschedulable_plugins & kExtenderRejector) != 0)
    return false;
  return fitsOnAnyNode(cluster_, *context_.profiles[entry.profile], {*entry.pod, entry.shape});
}

void Evictions::evictAll(PendingPreemption& pending) {
  const QueuedPod* entry = context_.queue.find(pending.preemptor.uid);
  if (entry == nullptr || entry->pod->meta.deletion_time) return;
  if (context_.cache.state().findNode(pending.node) == placement::kNoNode) {
    pending.failure = "the node is gone";
    return;
  }
  if (pending.members.empty() ? fitsAlready(pending) : !pending.still_helps()) return;
  std::size_t calls = 0;
  for (const Victim& victim : pending.victims) {
    const std::size_t before = pending.unanswered;
    evict(pending, victim);
    calls += pending.unanswered - before;
  }
  if (calls > 0) context_.metrics.preempted(pending.victims.size());
}

void Evictions::evict(PendingPreemption& pending, const Victim& victim) {
  const CachedPod* known = context_.cache.find(victim.uid);
  if (known == nullptr || known->node->name != victim.node) return;  // has left already
  const kubeapi::PodPtr pod = known->pod;
  if (pod->meta.deletion_time || state_.terminating().contains(victim.uid)) return;  // is leaving
  const std::string& name = context_.profiles[pending.profile]->schedulerName();
  if (binding_.cancel(victim.uid, "preempted")) {
    reporter_.preempted(victim, pod->meta.resource_version, pending.preemptor, victim.node, name,
                        context_.features().tells_preemption_in_memory);
    return;
  }
  Eviction eviction{victim, pending.preemptor, reporter_.disruptionMark(*pod, name)};
  if (context_.ports.evictor->evict(eviction)) {
    ++pending.unanswered;
  } else {
    pending.failure = "too many calls wait for the API server";
  }
}

void Evictions::evictionFinished(const Eviction& eviction, WriteOutcome outcome,
                                 const std::string& message) {
  if (outcome == WriteOutcome::kFailed) {
    state_.refused().refused(eviction.victim.uid, context_.clock.now());
  } else {
    state_.refused().forget(eviction.victim.uid);
  }
  const auto found = pending_.find(eviction.preemptor.uid);
  if (found == pending_.end() || found->second.unanswered == 0) return;
  PendingPreemption& pending = found->second;
  if (outcome == WriteOutcome::kDone) {
    const CachedPod* known = context_.cache.find(eviction.victim.uid);
    if (known != nullptr && !known->pod->meta.deletion_time)
      state_.terminating().insert(eviction.victim.uid);
    const auto victim = std::ranges::find(pending.victims, eviction.victim.uid, &Victim::uid);
    reporter_.preempted(
        eviction.victim, known == nullptr ? std::string() : known->pod->meta.resource_version,
        pending.preemptor, victim == pending.victims.end() ? pending.node : victim->node,
        context_.profiles[pending.profile]->schedulerName(), false);
  } else if (outcome == WriteOutcome::kFailed) {
    pending.failure = namespacedName(eviction.victim) + ": " + message;
  }
  if (--pending.unanswered == 0) finish(eviction.preemptor.uid);
}

void Evictions::onAssignedPod(const kubeapi::Pod& pod) {
  cancelBeforeEviction(pod.meta.uid);
  if (pod.meta.deletion_time) state_.terminating().erase(pod.meta.uid);
}

void Evictions::onOtherPodPlaced(const kubeapi::PodPtr& pod) {
  const placement::NodeIndex node = context_.cache.state().findNode(pod->spec.node_name);
  if (node == placement::kNoNode) return;
  for (const Reservation& reservation : context_.nominator.on(pod->spec.node_name)) {
    const QueuedPod* entry = context_.queue.find(reservation.pod->meta.uid);
    if (entry == nullptr || entry->pod->spec.priority <= pod->spec.priority) continue;
    std::vector<kubeapi::PodPtr> victims;
    for (const CachedPod* each : context_.cache.nodeAt(node).pods) {
      if (each->pod->meta.deletion_time) victims.push_back(each->pod);
    }
    Trial trial(context_.cache);
    for (const kubeapi::PodPtr& victim : victims)
      trial.takeOff(*context_.cache.find(victim->meta.uid));
    ProfileRunner& profile = *context_.profiles[entry->profile];
    if (victims.empty() || fitsOnNode(cluster_, profile, {*entry->pod, entry->shape}, node))
      continue;
    victims.push_back(pod);
    for (const kubeapi::PodPtr& victim : victims) {
      const auto loop = state_.loops().overtaken(*entry->pod, victim, context_.clock.now());
      if (!loop) continue;
      context_.metrics.preemptionLoopFound();
      reporter_.preemptionLoop(*entry->pod, *victim, reservation.node, loop->rounds, loop->pause,
                               profile.schedulerName());
    }
  }
}

void Evictions::onPodDelete(const Symbol& uid) {
  cancelBeforeEviction(uid);
  state_.terminating().erase(uid);
  state_.refused().forget(uid);
}

void Evictions::cancelBeforeEviction(const Symbol& preemptor) {
  const auto found = pending_.find(preemptor);
  // Keep the entry once evictions have been sent, because their responses finish it. A late
  // response to the nomination of an erased entry is ignored.
  if (found != pending_.end() && found->second.nominating > 0 && found->second.members.empty())
    pending_.erase(found);
}

void Evictions::finish(const Symbol& uid) {
  const auto found = pending_.find(uid);
  const PendingPreemption pending = std::move(found->second);
  pending_.erase(found);
  if (!pending.members.empty()) return finishGang(pending);
  QueuedPod* entry = context_.queue.find(uid);
  // A pod that grows in place is on a node instead of in the queue.
  if (entry == nullptr && context_.cache.find(uid) != nullptr && !pending.failure.empty())
    reportFailure(pending);
  if (entry == nullptr || !entry->held) return;
  if (!pending.failure.empty()) {
    reportFailure(pending);
    giveUp(*entry);
    return;
  }
  context_.queue.release(*entry);
  // Victims that were deleted while the queue held the preemptor did not requeue it, so do that
  // now.
  const bool all_left =
      std::none_of(pending.victims.begin(), pending.victims.end(), [&](const PodRef& victim) {
        const CachedPod* known = context_.cache.find(victim.uid);
        return known != nullptr && known->node->name == pending.node;
      });
  const bool node_left = context_.cache.state().findNode(pending.node) == placement::kNoNode;
  if (all_left || node_left || fitsAlready(pending)) context_.queue.requeue(*entry, kVictimDeleted);
}

// The next attempt of the gang finds out whether victims are still leaving.
void Evictions::finishGang(const PendingPreemption& pending) {
  if (!pending.failure.empty()) reportFailure(pending);
  for (const Symbol& uid : pending.members) {
    QueuedPod* entry = context_.queue.find(uid);
    if (entry == nullptr || !entry->held) continue;
    if (pending.failure.empty()) {
      context_.queue.release(*entry);
      context_.queue.requeue(*entry, kVictimDeleted);
    } else {
      giveUp(*entry);
    }
  }
}

void Evictions::reportFailure(const PendingPreemption& pending) {
  base::log().warn("a preemption failed", {{"pod", namespacedName(pending.preemptor)},
                                           {"node", pending.node.view()},
                                           {"error", pending.failure}});
  context_.metrics.preemptionFailed();
}

void Evictions::giveUp(QueuedPod& entry) {
  const kubeapi::PodPtr pod = entry.pod;
  nominate(context_, pod, Symbol());
  reporter_.clearNomination(*pod);
  uncountUnschedulable(context_, entry);
  context_.queue.addAfterError(entry);
  context_.queue.release(entry);
}

}  // namespace stowage::scheduling
