#include "cmd/kubectl-stowage/cluster_input.h"

#include <fmt/format.h>

#include <charconv>
#include <nlohmann/json.hpp>
#include <tuple>
#include <type_traits>
#include <utility>

#include "base/one_line.h"
#include "cmd/kubectl-stowage/group_reader.h"
#include "config/scheduler_config.h"
#include "k8sclient/config/client_config.h"
#include "kubeapi/decode.h"
#include "kubeapi/json_scan.h"
#include "scheduling/framework/registry.h"
#include "simulation/read_cluster.h"
#include "simulation/scheduler_snapshot.h"

namespace stowage::kubectl {

using nlohmann::literals::operator""_json_pointer;

namespace {

constexpr std::size_t kPage = 500;
constexpr std::size_t kLongestRemark = 400;

// One resource, page by page.
template <typename T>
base::Status listAll(k8sclient::ApiClient& api, const scheduling::WatchedResource<T>& resource,
                     simulation::ClusterObjects& objects, std::vector<std::string>& remarks) {
  const std::string path = k8sclient::resourcePath({resource.group, "v1", resource.plural}, "");
  kubeapi::Decoder<T> decoder;
  std::string next;
  do {
    k8sclient::CallOptions options;
    options.timeout = std::chrono::seconds(60);
    options.query = {{"limit", std::to_string(kPage)}};
    if (!next.empty()) options.query.emplace_back("continue", next);
    if constexpr (std::is_same_v<T, kubeapi::Pod>)
      options.query.emplace_back("fieldSelector", "status.phase!=Succeeded,status.phase!=Failed");
    const auto answer = api.get(path, options, {});
    if (!answer) return failed(std::string("listing ") + resource.plural, answer.error());
    auto page = decoder.list(*answer);
    if (!page) return page.error().withPrefix(std::string("listing ") + resource.plural);
    for (const auto& object : page->items) objects.put(object);
    for (const auto& bad : page->bad)
      remarks.push_back(fmt::format("{} {}: {}", resource.plural, bad.key, bad.message));
    next = page->meta.continue_token;
  } while (!next.empty());
  return {};
}

// Only for pods that are not created yet, so nothing of it is needed.
void takePriorityClass(const nlohmann::json& object, simulation::Snapshot& snapshot) {
  const auto name = object.value("/metadata/name"_json_pointer, std::string());
  if (!name.empty()) snapshot.priorities.emplace_back(name, object.value("value", 0));
}

void readPriorities(std::string_view json, simulation::Snapshot& snapshot) {
  try {
    const nlohmann::json all = nlohmann::json::parse(json);
    if (!all.contains("items")) return takePriorityClass(all, snapshot);
    for (const auto& each : all["items"]) takePriorityClass(each, snapshot);
  } catch (const nlohmann::json::exception&) {
    // Fields of another type: those pods count as without priority.
  }
}

// 36 for 1.36; 0: not known.
int minorVersion(k8sclient::ApiClient& api) {
  const auto answer = api.get("/version", {}, {});
  if (!answer) return 0;
  int minor = 0;
  kubeapi::JsonScan scan(*answer);
  while (scan.next()) {
    if (scan.key() != "minor") continue;
    const std::string text = kubeapi::decodeJsonString(scan.value()).value_or("");
    std::from_chars(text.data(), text.data() + text.size(), minor);
  }
  return minor;
}

}  // namespace

base::Result<simulation::Snapshot> readCluster(k8sclient::ApiClient& api, base::Clock& clock,
                                               std::vector<std::string>& remarks) {
  simulation::Snapshot snapshot;
  snapshot.taken = clock.wallNow();
  base::Status status;
  const auto list = [&]<typename T>(const scheduling::WatchedResource<T>& resource) {
    if (!status.ok()) return;
    base::Status listed = listAll(api, resource, snapshot.objects, remarks);
    if (listed.ok()) return;
    const bool refused =
        listed.code() == base::Code::kForbidden || listed.code() == base::Code::kNotFound;
    if (refused && resource.first_list != scheduling::FirstList::kRequired) {
      remarks.push_back(listed.message());
    } else {
      status = std::move(listed);
    }
  };
  std::apply([&](const auto&... each) { (list(each), ...); }, scheduling::kWatchedResources);
  if (!status.ok()) return base::fail(status);
  const std::string classes =
      k8sclient::resourcePath({"scheduling.k8s.io", "v1", "priorityclasses"}, "");
  if (const auto answer = api.get(classes, {}, {})) readPriorities(*answer, snapshot);
  if (const int minor = minorVersion(api); minor > 0)
    snapshot.features = kubeapi::schedulerFeatures(minor);
  return snapshot;
}

void ClusterInput::addFlags(CLI::App& app) {
  app.add_option("--from", paths_,
                 "read the cluster from this file or folder instead: what `kubectl get ... -o json`"
                 " or `-o yaml` printed, or the scheduler's /debug/snapshot; - is standard input; "
                 "repeatable")
      ->type_name("PATH")
      ->allow_extra_args(false);
}

void ClusterInput::addConfigFlag(CLI::App& app) {
  app.add_option("--config", config_,
                 "place pods by the profiles of this KubeSchedulerConfiguration")
      ->type_name("FILE");
}

base::Status ClusterInput::readFiles(simulation::Snapshot& snapshot) {
  base::Status state;
  simulation::ClusterReader reader(snapshot.objects, [&](const simulation::ObjectText& object) {
    if (object.kind == simulation::kStateKind &&
        object.api_version == simulation::kStateApiVersion) {
      state = simulation::readSchedulerState(object.json, snapshot);
      return true;
    }
    if (object.kind != "PriorityClass") return false;
    readPriorities(object.json, snapshot);
    return true;
  });
  for (const std::string& path : paths_) {
    if (base::Status status = reader.readPath(path); !status.ok()) return status;
    if (!state.ok()) return state.withPrefix(path + ": SchedulerState");
  }
  const simulation::ReadReport& report = reader.report();
  for (const std::string& problem : report.problems)
    remarks_.push_back(base::oneLine(problem, kLongestRemark));
  if (report.bad > report.problems.size())
    remarks_.push_back(fmt::format("{} objects cannot be read", report.bad));
  if (snapshot.objects.all<kubeapi::Node>().empty())
    return base::invalid(
        "no nodes in these files; save them with: kubectl get nodes,pods,namespaces,"
        "poddisruptionbudgets -A -o json > cluster.json");
  return {};
}

base::Result<simulation::Snapshot> ClusterInput::load(Session& session) {
  if (config_.empty()) return readObjects(session);
  const auto text = k8sclient::readFile(config_);
  if (!text) return base::fail(text.error().withPrefix("--config"));
  auto config = config::loadSchedulerConfig(*text, config_, scheduling::pluginCatalogue());
  if (!config) return base::fail(config.error());
  auto snapshot = readObjects(session);
  if (!snapshot) return snapshot;
  snapshot->profiles = std::move(config->profiles);
  if (!config->extenders.empty()) remarks_.emplace_back("HTTP extenders are not asked");
  return snapshot;
}

base::Result<simulation::Snapshot> ClusterInput::readObjects(Session& session) {
  remarks_.clear();
  if (fromFiles()) {
    simulation::Snapshot snapshot;
    snapshot.taken = session.clock().wallNow();
    if (base::Status status = readFiles(snapshot); !status.ok()) return base::fail(status);
    return snapshot;
  }
  const auto api = session.connect();
  if (!api) return base::fail(api.error());
  return readCluster(**api, session.clock(), remarks_);
}

}  // namespace stowage::kubectl
