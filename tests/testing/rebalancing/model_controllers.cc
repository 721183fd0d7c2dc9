// This file simulates the controllers of a ModelCluster, following pkg/controller of Kubernetes. A
// Deployment has maxSurge 1 and maxUnavailable 0, and a StatefulSet creates its pods in parallel.
#include <algorithm>
#include <tuple>
#include <utility>

#include "testing/rebalancing/model_cluster.h"

namespace stowage::testing {
namespace {

using kubeapi::WorkloadController;

constexpr std::int32_t kExitCodeOfSigterm = 143;

std::string hashOf(int revision) { return "r" + std::to_string(revision); }

std::string revisionName(const ModelWorkload& workload, int revision) {
  return workload.owner().name.str() + "-" + hashOf(revision);
}

std::string replicaSetUid(const ModelWorkload& workload, int revision) {
  return workload.owner().uid.str() + "-" + hashOf(revision);
}

std::vector<kubeapi::Container> containersOf(const ModelWorkload& workload, int revision) {
  std::vector<kubeapi::Container> all = workload.pod.spec.containers;
  if (revision != 0) all.at(0).image += ":" + hashOf(revision);
  return all;
}

template <typename Which>
std::size_t countPods(const ModelWorkload& workload, const Which& which) {
  return static_cast<std::size_t>(std::ranges::count_if(workload.members, [&](const ModelPod* pod) {
    return !pod->terminates() && !pod->released && which(*pod);
  }));
}

// A ReplicaSet deletes the pod with the lowest rank. The number of replicas on the same node
// matters only if the ReplicaSet belongs to a Deployment.
auto deletionRank(const ModelPod& pod) {
  const Symbol* cost =
      pod.object->meta.annotations.find("controller.kubernetes.io/pod-deletion-cost");
  const auto on_same_node = static_cast<int>(countPods(*pod.workload, [&](const ModelPod& other) {
    return pod.workload->is("Deployment") && other.node() == pod.node();
  }));
  return std::tuple(!pod.node().empty(), pod.object->status.phase.view() == "Running", pod.ready,
                    cost == nullptr ? 0 : std::stoi(cost->str()), -on_same_node,
                    pod.ready ? -pod.ready_since.time_since_epoch().count() : 0);
}

// The API server leaves out counts that are zero.
std::optional<std::int32_t> inStatus(std::size_t count) {
  return count == 0 ? std::nullopt : std::optional(static_cast<std::int32_t>(count));
}

bool matches(const kubeapi::PodFailureRule& rule, const ModelPod& pod) {
  if (!rule.exit_codes.empty())
    return (std::ranges::count(rule.exit_codes, kExitCodeOfSigterm) > 0) != rule.not_in;
  return pod.disrupted && std::ranges::any_of(rule.conditions, [](const auto& condition) {
           return condition.first.view() == "DisruptionTarget" && condition.second.view() == "True";
         });
}

bool haveEqualSpecs(const WorkloadController& a, const WorkloadController& b) {
  const auto fields = [](const WorkloadController& each) {
    return std::tuple(each.replicas, each.min_ready_seconds, each.paused, each.on_delete,
                      each.allows_surge, each.job.parallelism, each.job.completions,
                      each.job.backoff_limit, each.job.backoff_limit_per_index,
                      each.job.has_deadline, each.job.failure_rules.size());
  };
  return fields(a) == fields(b) &&
         std::ranges::equal(a.containers, b.containers, [](const auto& one, const auto& other) {
           return one.image == other.image && one.requests == other.requests;
         });
}

template <typename Controller>
auto statusOf(Controller& each) {
  return std::tie(each.observed_generation, each.ready_replicas, each.available_replicas,
                  each.updated_replicas, each.current_revision, each.update_revision,
                  each.job.succeeded, each.job.failed, each.job.terminating, each.job.inactive,
                  each.admission_is_down);
}

// Builds the controller's spec with the fields that Stowage's decoder keeps.
WorkloadController specOf(const ModelWorkload& workload, int revision, std::size_t replicas) {
  WorkloadController object;
  object.meta.ns = workload.pod.meta.ns;
  object.meta.name = workload.owner().name;
  object.meta.uid = workload.owner().uid;
  object.meta.generation = 1 + revision;  // publish() uses this value only for a new object.
  object.min_ready_seconds = static_cast<std::int32_t>(
      std::chrono::duration_cast<std::chrono::seconds>(workload.min_ready).count());
  if (workload.is("Job")) {
    object.job = workload.job;
    if (!object.job.parallelism) object.job.parallelism = static_cast<std::int32_t>(replicas);
  } else {
    object.replicas = static_cast<std::int32_t>(replicas);
  }
  if (object.replicas == 0 || object.job.inactive) return object;
  object.containers = containersOf(workload, revision);
  object.init_containers = workload.pod.spec.init_containers;
  object.pod_requests = workload.pod.spec.pod_requests;
  return object;
}

}  // namespace

// ---- how controllers create and delete pods ----

void ModelCluster::stamp(const ModelWorkload& workload, int revision, kubeapi::Pod& pod) {
  pod.spec.containers = containersOf(workload, revision);
  if (workload.hasStableNames())
    pod.meta.labels.set("controller-revision-hash", revisionName(workload, revision));
  if (!workload.is("Deployment")) return;
  pod.meta.labels.set("pod-template-hash", hashOf(revision));
  pod.meta.owners[0] = {"apps/v1", "ReplicaSet", revisionName(workload, revision),
                        replicaSetUid(workload, revision), true};
}

bool ModelCluster::isAvailable(const ModelPod& pod) const {
  return pod.ready && clock.wallNow() - pod.ready_since >= pod.workload->min_ready;
}

void ModelCluster::recreate(ModelWorkload& workload) {
  for (ModelPod* pod : workload.members) {
    pod->counted = true;
    terminate(*pod);
  }
  workload.pod.meta.owners[0].uid = "controller-" + nextVersion();
  workload.controller = nullptr;
  workload.replica_sets.clear();
  workload.current_revision = workload.revision;
  workload.job.failed = 0;
  workload.deleted = workload.collected = workload.job.inactive = false;
}

void ModelCluster::countFailure(ModelPod& pod) {
  kubeapi::JobFacts& job = pod.workload->job;
  if (!pod.workload->is("Job") || std::exchange(pod.counted, true) || job.inactive) return;
  const auto rule =
      std::ranges::find_if(job.failure_rules, [&](const auto& each) { return matches(each, pod); });
  const std::string_view action = rule == job.failure_rules.end() ? "Count" : rule->action.view();
  if (action == "Ignore") return;
  job.inactive = ++job.failed > job.backoff_limit || action != "Count";
}

// Creates or deletes pods until `wanted` pods of the revision are active. If `revision` is unset,
// pods of all revisions are counted, and new pods get the workload's current revision.
void ModelCluster::keepReplicas(ModelWorkload& workload, std::optional<int> revision,
                                std::size_t wanted) {
  const auto belongs = [&](const ModelPod& pod) { return !revision || pod.revision == revision; };
  std::size_t active = countPods(workload, belongs);
  const bool is_job = workload.is("Job");
  if (is_job && !workload.job.failure_rules.empty()) active = workload.members.size();
  for (; active < wanted && admitsPodOf(workload); ++active)
    createPodOf(workload, revision.value_or(workload.revision), 0);
  // If several pods have the lowest rank, the youngest is deleted.
  for (; active > wanted && !is_job; --active) {
    ModelPod* least = nullptr;
    for (ModelPod* pod : workload.members) {
      if (!pod->terminates() && !pod->released && belongs(*pod) &&
          (least == nullptr || deletionRank(*pod) <= deletionRank(*least)))
        least = pod;
    }
    terminate(*least);
  }
}

void ModelCluster::runReplicaSets(ModelWorkload& workload) {
  for (const auto& [revision, set] : workload.replica_sets)
    keepReplicas(workload, revision, set.replicas);
}

void ModelCluster::runDeployment(ModelWorkload& workload) {
  auto& sets = workload.replica_sets;
  // A paused Deployment creates no ReplicaSet, and scales its newest one.
  auto& newest = workload.paused && !sets.empty() ? sets.rbegin()->second : sets[workload.revision];
  std::size_t in_old_sets = 0;
  for (const auto& [revision, set] : sets) in_old_sets += &set == &newest ? 0 : set.replicas;
  std::size_t available = countPods(workload, [&](const auto& pod) { return isAvailable(pod); });
  // Even unavailable pods of old ReplicaSets are only removed once new pods have replaced them.
  const std::size_t updated = countPods(workload, [&](const ModelPod& pod) {
    return pod.revision == workload.revision && isAvailable(pod);
  });
  for (auto& [revision, set] : sets) {
    if (&set == &newest) continue;
    const std::size_t own = countPods(workload, [&, revision = revision](const ModelPod& pod) {
      return pod.revision == revision && isAvailable(pod);
    });
    while (set.replicas > 0 && in_old_sets + updated > workload.replicas &&
           (in_old_sets > workload.replicas ||
            (!workload.paused && (set.replicas > own || available > workload.replicas)))) {
      if (set.replicas <= own) --available;
      --set.replicas;
      --in_old_sets;
    }
  }
  const std::size_t surge = workload.paused ? 0 : 1;
  newest.replicas = std::min(workload.replicas,
                             std::max(newest.replicas, workload.replicas + surge - in_old_sets));
  runReplicaSets(workload);
}

void ModelCluster::runStatefulSet(ModelWorkload& workload) {
  if (workload.paused) return;
  for (std::size_t ordinal = 0; ordinal < workload.replicas && admitsPodOf(workload); ++ordinal) {
    if (std::ranges::count(workload.members, ordinal, &ModelPod::ordinal) > 0) continue;
    const bool held = ordinal < workload.partition;
    createPodOf(workload, held ? workload.current_revision : workload.revision, ordinal);
  }
  ModelPod* outdated = nullptr;
  for (ModelPod* pod : workload.members) {
    if (pod->ordinal >= workload.replicas) terminate(*pod);
    if (pod->revision != workload.revision && pod->ordinal >= workload.partition &&
        (outdated == nullptr || pod->ordinal > outdated->ordinal))
      outdated = pod;
  }
  if (countPods(workload, [&](const auto& pod) { return isAvailable(pod); }) < workload.replicas)
    return;
  if (outdated != nullptr && !workload.on_delete) terminate(*outdated);
  if (outdated == nullptr && workload.partition == 0) workload.current_revision = workload.revision;
}

// Simulates a HorizontalPodAutoscaler, which counts a released pod (one that Stowage has detached
// from its ReplicaSet) as a replica. The model ignores rollouts, so it scales up only because of
// the extra pod that a release creates.
void ModelCluster::runAutoscaler(ModelWorkload& workload) {
  const ModelWorkload::Autoscaler& autoscaler = *workload.autoscaler;
  const auto is_extra = [](const ModelPod* pod) { return pod->released && pod->ready; };
  if (autoscaler.resource == "cpu" || workload.replicas == 0 ||
      std::ranges::none_of(workload.members, is_extra))
    return;
  const std::size_t ready =
      std::min(workload.replicas, countPods(workload, [](const auto& pod) { return pod.ready; })) +
      1;
  const std::size_t wanted =
      std::min((ready * static_cast<std::size_t>(autoscaler.utilization) + 79) / 80,
               autoscaler.max_replicas);
  if (wanted <= workload.replicas) return;
  observer->autoscaling(workload);
  workload.replicas = wanted;
}

void ModelCluster::runControllers() {
  const bool autoscales = clock.wallNow() >= next_autoscaling_;
  if (autoscales) next_autoscaling_ = clock.wallNow() + std::chrono::seconds(15);
  for (ModelWorkload& workload : workloads) {
    if (autoscales && workload.autoscaler) runAutoscaler(workload);
    if (workload.collected && !workload.deleted) recreate(workload);
    if (workload.deleted || workload.job.inactive) {
      workload.collected = workload.deleted;
      for (ModelPod* pod : workload.members) terminate(*pod);
    } else if (workload.hasStableNames()) {
      runStatefulSet(workload);
    } else if (workload.is("Deployment")) {
      runDeployment(workload);
    } else if (!workload.is("DaemonSet")) {
      keepReplicas(workload, std::nullopt, workload.replicas);
    }
  }
}

// ---- the objects that controllers write ----

// The resourceVersion changes only if the content does. A stopped controller writes no status.
void ModelCluster::publish(kubeapi::WorkloadControllerPtr& stored, WorkloadController next) {
  const bool same_spec = stored != nullptr && haveEqualSpecs(*stored, next);
  if (stored != nullptr) next.meta.generation = stored->meta.generation + (same_spec ? 0 : 1);
  if (next.replicas) next.observed_generation = next.meta.generation;
  if (!controllers_run) {
    const WorkloadController without_status;
    statusOf(next) = statusOf(stored == nullptr ? without_status : *stored);
  }
  if (same_spec && statusOf(*stored) == statusOf(next)) return;
  next.meta.resource_version = nextVersion();
  stored = std::make_shared<WorkloadController>(std::move(next));
}

void ModelCluster::publishControllers(ModelWorkload& workload) {
  WorkloadController object = specOf(workload, workload.revision, workload.replicas);
  object.paused = workload.paused;
  object.on_delete = workload.on_delete;
  object.progress_deadline_seconds = workload.progress_deadline_seconds;
  object.allows_surge = workload.allows_surge;
  if (workload.is("Job")) {
    object.job.terminating +=
        static_cast<std::int32_t>(std::ranges::count_if(workload.members, &ModelPod::terminates));
  }
  // For a Job, this field holds status.ready.
  object.ready_replicas = inStatus(countPods(workload, [](const auto& pod) { return pod.ready; }));
  if (!workload.is("Job")) {
    object.available_replicas = inStatus(countPods(workload, [&](const ModelPod& pod) {
      return pod.ready && clock.wallNow() - pod.ready_since >= workload.min_ready;
    }));
  }
  if (workload.hasStableNames() || workload.is("Deployment")) {
    object.updated_replicas = inStatus(
        countPods(workload, [&](const auto& pod) { return pod.revision == workload.revision; }));
  }
  if (workload.hasStableNames()) {
    object.current_revision = revisionName(workload, workload.current_revision);
    object.update_revision = revisionName(workload, workload.revision);
  }
  publish(workload.controller, std::move(object));
  for (auto& [revision, set] : workload.replica_sets) {
    WorkloadController part = specOf(workload, revision, set.replicas);
    part.meta.name = revisionName(workload, revision);
    part.meta.uid = replicaSetUid(workload, revision);
    part.meta.owners = {workload.owner()};
    part.ready_replicas = inStatus(countPods(workload, [revision = revision](const ModelPod& pod) {
      return pod.ready && pod.revision == revision;
    }));
    part.admission_is_down = lacksAdmission(workload);
    publish(set.object, std::move(part));
  }
}

kubeapi::WorkloadControllerPtr ModelCluster::controllerOf(ModelWorkload& workload) {
  if (workload.deleted || workload.collected) return nullptr;
  publishControllers(workload);
  return workload.controller;
}

}  // namespace stowage::testing
