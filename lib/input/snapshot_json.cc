#include <fmt/format.h>

#include <chrono>
#include <span>
#include <unordered_map>
#include <utility>

#include "config/feature_gates.h"
#include "config/scheduler_config.h"
#include "input/scheduler_snapshot.h"
#include "input/unread_devices.h"
#include "kubeapi/encode.h"
#include "scheduling/framework/registry.h"
#include "scheduling/watched_resources.h"

namespace stowage::input {
namespace {

using scheduling::NodeOutcomes;
using scheduling::SchedulerMemory;

std::int64_t inMilliseconds(base::Duration duration) {
  return std::chrono::duration_cast<std::chrono::milliseconds>(duration).count();
}

// Omits the extenders and the client connection, because they may refer to credentials.
std::string configurationOf(const snapshot::Snapshot& snapshot) {
  config::SchedulerConfig config;
  config.profiles = snapshot.profiles;
  return config::schedulerConfigYaml(config, scheduling::pluginCatalogue());
}

// Writes each distinct pod once in "pods", and the order of arrival as indexes into that list.
void encodeArrivals(const SchedulerMemory::Arrivals& arrivals, kubeapi::JsonOut& out) {
  std::unordered_map<const kubeapi::Pod*, std::size_t> numbers;
  std::vector<const kubeapi::Pod*> kinds;
  std::vector<std::size_t> order;
  for (const kubeapi::PodPtr& pod : arrivals.pods) {
    const auto [known, is_new] = numbers.try_emplace(pod.get(), kinds.size());
    if (is_new) kinds.push_back(pod.get());
    order.push_back(known->second);
  }
  out.text("schedulerName", arrivals.scheduler_name);
  out.objects("pods", kinds, [&](const kubeapi::Pod* pod) {
    kubeapi::Pod named = *pod;
    named.meta.name = "arrival-" + std::to_string(numbers[pod]);
    encode(named, out);
  });
  out.numbers("order", order);
}

void encodeFailures(const NodeOutcomes::Saved& saved, kubeapi::JsonOut& out) {
  out.text("namespace", saved.workload.ns.view());
  out.text("controller", saved.workload.controller.view());
  out.text("name", saved.name);
  out.objects("nodes", saved.nodes, [&](const NodeOutcomes::Saved::OnNode& on) {
    out.text("name", on.node.view());
    out.number("failures", on.failures);
    out.number("failedPods", on.failed_pods);
    out.number("refusedBindings", on.refused);
    out.number("millisecondsAgo", inMilliseconds(on.age));
    out.flag("rejectedByKubelet", on.rejected);
    out.flag("besideSuccess", on.beside_success);
  });
  out.text("runsOn", saved.runs_on.view());
  out.number("runsForMilliseconds", inMilliseconds(saved.runs_for));
  out.number("failsForMilliseconds", inMilliseconds(saved.fails_for));
}

void encodeDurations(std::uint64_t kind, const placement::RunHistory& history,
                     kubeapi::JsonOut& out) {
  out.text("kind", fmt::format("{:016x}", kind));
  out.number("runs", history.runs);
  std::span<const std::uint16_t> shares = history.shares;
  while (!shares.empty() && shares.back() == 0) shares = shares.first(shares.size() - 1);
  out.numbers("shares", shares);
}

void encodeState(const snapshot::Snapshot& snapshot, kubeapi::JsonOut& out) {
  const SchedulerMemory& memory = snapshot.memory;
  out.text("apiVersion", kStateApiVersion);
  out.text("kind", kStateKind);
  out.present("metadata", [&] { out.text("name", "stowage-scheduler"); });
  encodeTime("time", snapshot.taken, out);
  out.text("emulatedVersion", "1." + std::to_string(snapshot.features.minor));
  if (const int binary = config::binaryMinorOf(snapshot.features);
      binary != snapshot.features.minor)
    out.text("binaryVersion", "1." + std::to_string(binary));
  out.text("featureGates", snapshot.feature_gates);
  if (!snapshot.profiles.empty()) out.text("configuration", configurationOf(snapshot));
  out.objects("arrivals", memory.arrivals, [&](const auto& each) { encodeArrivals(each, out); });
  out.objects("failures", memory.failures, [&](const auto& each) { encodeFailures(each, out); });
  out.objects("jobDurations", memory.durations,
              [&](const auto& each) { encodeDurations(each.first, each.second, out); });
  out.texts("hotNodes", memory.avoided_by_all.hot);
  out.texts("emptyingNodes", memory.avoided_by_all.emptying);
  out.texts("triedPods", memory.tried);
  out.objects("departedPods", memory.departed, [&](const auto& pod) { encode(*pod, out); });
  out.objects("reservations", memory.reserved, [&](const auto& pod) { encode(*pod, out); });
}

}  // namespace

snapshot::Snapshot snapshotOf(scheduling::SchedulerState state, snapshot::ClusterObjects watched) {
  snapshot::Snapshot snapshot;
  const std::vector<kubeapi::PodPtr> others = watched.all<kubeapi::Pod>();
  snapshot.objects = std::move(watched);
  snapshot::ClusterObjects& objects = snapshot.objects;
  objects.removeWhere<kubeapi::Node>([](const auto&) { return true; });
  objects.removeWhere<kubeapi::Pod>([](const auto&) { return true; });
  for (kubeapi::NodePtr& node : state.nodes) objects.put(std::move(node));
  for (kubeapi::PodPtr& pod : state.pods) objects.put(std::move(pod));
  for (const kubeapi::PodPtr& pod : others) {
    if (objects.find<kubeapi::Pod>(pod->meta.ns, pod->meta.name) == nullptr) objects.put(pod);
  }
  snapshot.input.unread = unreadDeviceResources(objects, {}, Origin::kScheduler);
  snapshot.features = state.features;
  snapshot.profiles = std::move(state.profiles);
  snapshot.memory = std::move(state.memory);
  return snapshot;
}

std::string snapshotJson(const snapshot::Snapshot& snapshot) {
  std::string text = R"({"apiVersion":"v1","kind":"List","items":[)"
                     "\n";
  kubeapi::JsonOut out(text);
  out.element([&] { encodeState(snapshot, out); });
  const auto add_all = [&]<typename T>(const scheduling::WatchedResource<T>& resource) {
    const std::string api_version = resource.apiVersion();
    for (const auto& object : snapshot.objects.all<T>()) {
      text += ",\n";
      out.element([&] {
        out.text("apiVersion", api_version);
        out.text("kind", resource.kind);
        encode(*object, out);
      });
    }
  };
  scheduling::forEachWatchedResource(add_all);
  text += "\n]}\n";
  return text;
}

}  // namespace stowage::input
