#include "scheduling/report/scheduler_state.h"

#include <algorithm>
#include <memory>

#include "scheduling/cache/node_bound/node_bound_pods.h"
#include "scheduling/state/context.h"
#include "scheduling/state/nominations.h"

namespace stowage::scheduling {
namespace {

kubeapi::PodPtr boundTo(const kubeapi::PodPtr& pod, const Symbol& node) {
  if (pod->spec.node_name == node) return pod;
  auto copy = std::make_shared<kubeapi::Pod>(*pod);
  copy->spec.node_name = node;
  return copy;
}

kubeapi::PodPtr nominatedFor(const kubeapi::PodPtr& pod, const Symbol& node) {
  if (pod->status.nominated_node == node) return pod;
  auto copy = std::make_shared<kubeapi::Pod>(*pod);
  copy->status.nominated_node = node;
  return copy;
}

void saveNodes(const ClusterCache& cache, SchedulerState& state) {
  for (placement::NodeIndex index = 0; index < cache.state().slots(); ++index) {
    if (!cache.state().present(index)) continue;
    const NodeInfo& info = cache.nodeAt(index);
    state.nodes.push_back(info.node);
    for (const CachedPod* each : info.pods) state.pods.push_back(boundTo(each->pod, info.name));
  }
}

void saveQueue(Context& context, SchedulerState& state) {
  std::vector<const QueuedPod*> waiting;
  context.queue.forEach([&](QueuedPod& entry) {
    if (context.cache.find(entry.pod->meta.uid) == nullptr) waiting.push_back(&entry);
  });
  std::sort(waiting.begin(), waiting.end(),
            [](const QueuedPod* a, const QueuedPod* b) { return a->sequence < b->sequence; });
  for (const QueuedPod* entry : waiting) {
    const Symbol& uid = entry->pod->meta.uid;
    state.pods.push_back(nominatedFor(entry->pod, context.nominator.nodeOf(uid)));
    if (entry->attempts > 0) state.memory.tried.push_back(uid);
  }
}

void saveReservations(const Context& context, SchedulerMemory& memory) {
  for (const auto& [node, reservations] : context.nominator.nodes()) {
    for (const Reservation& each : reservations) {
      if (each.kind == ReservationKind::kRestart) memory.reserved.push_back(each.pod);
    }
  }
}

}  // namespace

SchedulerMemory saveAvoidedNodes(const Context& context) {
  SchedulerMemory memory;
  memory.failures = context.outcomes.save(context.clock.now());
  memory.avoided_by_all = context.avoided_by_all;
  memory.departed = context.cache.nodeBound().expected().departedPods();
  return memory;
}

SchedulerState saveState(Context& context) {
  SchedulerState state;
  state.memory = saveAvoidedNodes(context);
  state.profiles = context.options.profiles;
  state.features = context.features();
  state.pods.reserve(context.cache.podCount() + context.queue.size());
  saveNodes(context.cache, state);
  saveQueue(context, state);
  saveReservations(context, state.memory);
  state.memory.durations = context.durations.save();
  for (const auto& profile : context.profiles) {
    if (!profile->retired())
      state.memory.arrivals.push_back({profile->schedulerName(), profile->arrivals()});
  }
  return state;
}

void restoreMemory(Context& context, const SchedulerMemory& memory) {
  context.outcomes.restore(memory.failures, context.clock.now());
  context.avoided_by_all = memory.avoided_by_all;
  context.durations.restore(memory.durations);
  context.outlook.forget();
  for (const Symbol& uid : memory.tried) {
    if (QueuedPod* entry = context.queue.find(uid)) entry->attempts = std::max(entry->attempts, 1U);
  }
  for (const kubeapi::PodPtr& pod : memory.reserved)
    reserveForRestart(context, pod, pod->spec.node_name);
  for (const kubeapi::PodPtr& pod : memory.departed) context.cache.nodeBound().onAbsentPod(pod);
  for (const SchedulerMemory::Arrivals& arrivals : memory.arrivals) {
    for (const auto& profile : context.profiles) {
      if (profile->schedulerName() == arrivals.scheduler_name) profile->setArrivals(arrivals.pods);
    }
  }
}

void replayArrivals(Context& context) {
  for (const auto& profile : context.profiles) profile->setArrivals(profile->arrivals());
  context.outlook.forget();
}

}  // namespace stowage::scheduling
