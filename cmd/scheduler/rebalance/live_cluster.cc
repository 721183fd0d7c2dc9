#include "cmd/scheduler/rebalance/live_cluster.h"

#include "cmd/scheduler/api/api_status_writer.h"
#include "cmd/scheduler/api/pod_paths.h"
#include "cmd/scheduler/pages/ask_loop.h"
#include "kubeapi/json_out.h"
#include "kubeapi/stowage/operation.h"

namespace stowage::scheduler_cmd {
namespace {

using rebalancing::EvictionResult;

constexpr base::Duration kLoopPatience = std::chrono::seconds(5);

// Webhooks look for the dry run in either place, so the query has it, too.
std::string evictionBody(const kubeapi::Pod& pod, bool dry_run) {
  std::string body;
  kubeapi::JsonOut out(body);
  out.element([&] {
    out.text("apiVersion", "policy/v1");
    out.text("kind", "Eviction");
    out.present("metadata", [&] {
      out.text("namespace", pod.meta.ns.view());
      out.text("name", pod.meta.name.view());
    });
    out.present("deleteOptions", [&] {
      out.present("preconditions", [&] { out.text("uid", pod.meta.uid.view()); });
      if (dry_run) out.texts("dryRun", std::vector<std::string>{"All"});
    });
  });
  return body;
}

EvictionResult evictionResult(const k8sclient::ApiResult<std::string>& answer, bool dry_run) {
  using enum EvictionResult::Outcome;
  if (answer) return {};
  const k8sclient::ApiError& error = answer.error();
  if (error.http_status == 403 && error.message.find("cannot create resource") != std::string::npos)
    return {kNoPermission, "the scheduler lacks the permission to create pods/eviction"};
  if (error.http_status == 0 || (error.http_status >= 500 && !dry_run))
    return {kUnknown, error.message};
  // After 404 and 409, the informers will show that the pod is gone.
  const bool passes =
      error.http_status == 429 || error.http_status == 404 || error.http_status == 409;
  return {passes ? kTryLater : kRefused, error.message};
}

// A request that is repeated later would rest on an old look at the cluster.
k8sclient::CallOptions onlyOnce() {
  k8sclient::CallOptions options;
  options.honour_retry_after = false;
  return options;
}

}  // namespace

std::optional<simulation::Snapshot> LiveCluster::snapshot() {
  if (!access_.loop.synced()) return std::nullopt;
  auto snapshot = askLoop(access_.loop, kLoopPatience, [](scheduling::Scheduler& scheduler) {
    simulation::Snapshot known;
    known.features = scheduler.features();
    known.memory = scheduler.avoidedNodes();
    return known;
  });
  if (!snapshot) return std::nullopt;
  snapshot->objects = access_.objects();
  snapshot->taken = access_.clock.wallNow();
  return snapshot;
}

std::string LiveCluster::withReservations(Call call) {
  if (stop_.stop_requested()) return "the scheduler is stopping";
  const auto ask = [call = std::move(call)](scheduling::Scheduler& scheduler) {
    return call(scheduler.moves());
  };
  return askLoop(access_.loop, kLoopPatience, ask).value_or("the scheduling thread is busy");
}

EvictionResult LiveCluster::evict(const kubeapi::Pod& pod, bool dry_run) {
  k8sclient::CallOptions options = onlyOnce();
  if (dry_run) options.query = {{"dryRun", "All"}};
  const std::string path = podPath({pod.meta.ns, pod.meta.name, pod.meta.uid}, "eviction");
  return evictionResult(access_.api.create(path, evictionBody(pod, dry_run), options, stop_),
                        dry_run);
}

EvictionResult LiveCluster::requestMove(const kubeapi::Pod& pod, bool wanted,
                                        const std::string& message) {
  scheduling::PodStatusPatch patch;
  patch.pod = {pod.meta.ns, pod.meta.name, pod.meta.uid};
  patch.condition_type = kubeapi::group::kMoveRequestedCondition;
  patch.status = wanted ? "True" : "False";
  patch.reason = "Rebalancing";
  patch.message = message;
  patch.last_transition_time = access_.clock.wallNow();
  return evictionResult(
      access_.api.patch(podPath(patch.pod, "status"), k8sclient::PatchType::kStrategicMerge,
                        statusPatchBody(patch), onlyOnce(), stop_),
      false);
}

}  // namespace stowage::scheduler_cmd
