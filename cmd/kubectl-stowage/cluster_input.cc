#include "cmd/kubectl-stowage/cluster_input.h"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <nlohmann/json.hpp>
#include <type_traits>
#include <utility>

#include "base/one_line.h"
#include "cmd/kubectl-stowage/group_reader.h"
#include "cmd/kubectl-stowage/terminal_progress.h"
#include "config/feature_gates.h"
#include "config/scheduler_config.h"
#include "k8sclient/config/client_config.h"
#include "kubeapi/decode.h"
#include "kubeapi/json_scan.h"
#include "scheduling/framework/registry.h"
#include "simulation/pod_moves.h"
#include "simulation/read_cluster.h"
#include "simulation/scheduler_snapshot.h"

namespace stowage::kubectl {

namespace {

constexpr std::size_t kPage = 500;
constexpr std::size_t kLongestRemark = 400;
constexpr const char* kSaveCommand =
    "kubectl get nodes,pods,namespaces,pdb,pvc,pv,storageclasses,csinodes,priorityclasses -A "
    "-o json > cluster.json";

// One resource, page by page.
template <typename T>
base::Status listAll(k8sclient::ApiClient& api, const scheduling::WatchedResource<T>& resource,
                     simulation::ClusterObjects& objects, std::vector<std::string>& remarks,
                     const simulation::Progress& progress) {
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
    if (progress && !next.empty())
      progress(std::string(resource.plural) + " listed", objects.all<T>().size(), 0);
  } while (!next.empty());
  return {};
}

// Files say when they were saved by their times alone.
base::WallTime savedAt(const std::vector<std::string>& paths, base::WallTime now) {
  for (const std::string& path : paths) {
    struct stat file{};
    if (path != "-" && ::stat(path.c_str(), &file) == 0)
      now = std::min(now, base::WallTime(std::chrono::seconds(file.st_mtime)));
  }
  return now;
}

std::size_t podsWithoutClaims(const simulation::ClusterObjects& objects) {
  const auto& pods = objects.all<kubeapi::Pod>();
  return static_cast<std::size_t>(std::count_if(pods.begin(), pods.end(), [&](const auto& pod) {
    return !pod->spec.node_name.empty() && !kubeapi::isTerminal(*pod) &&
           !simulation::missingClaimOf(*pod, objects).empty();
  }));
}

// `field` of the answer to /version: 36 for 1.36; 0: not known.
int minorVersion(std::string_view answer, std::string_view field) {
  int minor = 0;
  kubeapi::JsonScan scan(answer);
  while (scan.next()) {
    if (scan.key() != field) continue;
    const std::string text = kubeapi::decodeJsonString(scan.value()).value_or("");
    std::from_chars(text.data(), text.data() + text.size(), minor);
  }
  return minor;
}

void readServerFeatures(k8sclient::ApiClient& api, kubeapi::SchedulerFeatures& features) {
  const auto answer = api.get("/version", {}, {});
  const int binary = answer ? minorVersion(*answer, "minor") : 0;
  if (binary <= 0) return;
  const int emulated = minorVersion(*answer, "emulationMinor");
  features =
      config::FeatureGates().features(emulated > 0 ? std::min(emulated, binary) : binary, binary);
}

}  // namespace

base::Result<simulation::Snapshot> readCluster(k8sclient::ApiClient& api, base::Clock& clock,
                                               std::vector<std::string>& remarks,
                                               const simulation::Progress& progress) {
  simulation::Snapshot snapshot;
  snapshot.taken = clock.wallNow();
  base::Status status;
  scheduling::forEachWatchedResource([&](const auto& resource) {
    if (!status.ok()) return;
    base::Status listed = listAll(api, resource, snapshot.objects, remarks, progress);
    if (listed.ok()) return;
    const bool refused =
        listed.code() == base::Code::kForbidden || listed.code() == base::Code::kNotFound;
    if (refused && resource.needed_for != scheduling::NeededFor::kScheduling) {
      remarks.push_back(listed.message());
    } else {
      status = std::move(listed);
    }
  });
  if (!status.ok()) return base::fail(status);
  for (const auto& resource : simulation::kAdmissionResources) {
    const auto answer =
        api.get(k8sclient::resourcePath({resource.group, "v1", resource.plural}, ""), {}, {});
    if (!answer) continue;
    const auto list = nlohmann::json::parse(*answer, nullptr, false);
    if (!list.contains("items")) continue;
    for (const auto& item : list["items"])
      snapshot.admission.push_back({resource.kind, item.dump()});
  }
  readServerFeatures(api, snapshot.features);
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
    const bool admits = std::ranges::any_of(simulation::kAdmissionResources, [&](const auto& each) {
      return object.kind == each.kind;
    });
    if (admits) snapshot.admission.push_back({std::string(object.kind), std::string(object.json)});
    return admits;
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
    return base::invalid(fmt::format("no nodes in these files; save them with: {}", kSaveCommand));
  if (const std::size_t pods = podsWithoutClaims(snapshot.objects); pods > 0) {
    remarks_.push_back(
        fmt::format("these files lack the claims of running pods ({}); save them with: {}", pods,
                    kSaveCommand));
  }
  return {};
}

void noteMissingInput(const simulation::Snapshot& snapshot) {
  for (const simulation::MissingInput& each : snapshot.input.missing)
    Session::complain(
        "note: " + each.message + (each.command.empty() ? "" : "; save it with: " + each.command),
        0);
}

base::Result<simulation::Snapshot> ClusterInput::load(Session& session) {
  auto snapshot = loadWithConfig(session);
  if (!snapshot) return snapshot;
  for (const std::string& remark : remarks_) snapshot->input.missing.push_back({remark});
  return snapshot;
}

base::Result<simulation::Snapshot> ClusterInput::loadWithConfig(Session& session) {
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
    snapshot.taken = savedAt(paths_, session.clock().wallNow());
    if (base::Status status = readFiles(snapshot); !status.ok()) return base::fail(status);
    return snapshot;
  }
  const auto api = session.connect();
  if (!api) return base::fail(api.error());
  return readCluster(**api, session.clock(), remarks_, TerminalProgress().report());
}

}  // namespace stowage::kubectl
