#include "input/read_cluster.h"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>
#include <type_traits>
#include <unordered_map>
#include <unordered_set>
#include <utility>

#include "base/one_line.h"
#include "base/parse_number.h"
#include "base/text.h"
#include "input/missing_input.h"
#include "input/read/autoscaler_status.h"
#include "input/read/full_node_signs.h"
#include "input/read/input_files.h"
#include "input/read/object_kinds.h"
#include "input/read/pod_metrics.h"
#include "input/scheduler_snapshot.h"
#include "input/unread_devices.h"
#include "kubeapi/decode.h"
#include "kubeapi/json_scan.h"
#include "scheduling/watched_resources.h"

namespace stowage::input {
namespace {

constexpr std::size_t kMaxProblems = 20;
constexpr std::size_t kObjectsPerReport = 2000;

template <typename Table>
struct DecodersOf;
template <typename... T>
struct DecodersOf<const std::tuple<scheduling::WatchedResource<T>...>> {
  using Type = std::tuple<kubeapi::Decoder<T>..., kubeapi::Decoder<kubeapi::ResourceClaimTemplate>>;
};

// Fills in the namespace, UID and scheduler name, which handwritten manifests often lack.
template <typename T>
std::shared_ptr<const T> completed(std::shared_ptr<const T> object, scheduling::Scope scope) {
  const bool no_namespace = scope == scheduling::Scope::kNamespaced && object->meta.ns.empty();
  bool no_scheduler = false;
  if constexpr (std::is_same_v<T, kubeapi::Pod>) no_scheduler = object->spec.scheduler_name.empty();
  if (!no_namespace && !no_scheduler && !object->meta.uid.empty()) return object;
  T copy = *object;
  if constexpr (std::is_same_v<T, kubeapi::Pod>) {
    if (no_scheduler) copy.spec.scheduler_name = "default-scheduler";
  }
  if (no_namespace) copy.meta.ns = "default";
  if (copy.meta.uid.empty())
    copy.meta.uid = fmt::format("{}/{}", copy.meta.ns.view(), copy.meta.name.view());
  return std::make_shared<const T>(std::move(copy));
}

// Returns true for kinds that must be read completely before moving pods can be planned safely.
bool isVital(const KnownKind* known) {
  return known != nullptr &&
         (known->kind == "Pod" || known->kind == "Node" || known->kind == "PodDisruptionBudget");
}

// An entry of the discovery API names a kind, but is not an object of that kind.
bool describesApiResource(const ObjectText& object) {
  for (kubeapi::JsonScan scan(object.json); scan.next();) {
    const std::string key = base::lowerCase(scan.key());
    if (key == "metadata" || key == "spec") return false;
    if (key == "namespaced" || key == "verbs" || key == "singularname") return true;
  }
  return false;
}

// Guesses from its path and first words whether an unparsable file holds pods, nodes or budgets.
bool looksVital(const std::string& path) {
  if (isVital(kindOfPath(path))) return true;
  auto text = TextWindow::open(path);
  if (!text || !text->decode().ok()) return false;
  const std::string_view head = text->head(std::size_t{1} << 20);
  const auto has = [&](std::string_view word) { return head.find(word) != std::string_view::npos; };
  const auto has_key = [&](const std::string& key) {
    return has('"' + key + "\":") || has(' ' + key + ':');
  };
  if (has("openAPIV3Schema")) return false;
  return has("\"PodList\"") || has("\"NodeList\"") || has("kind: PodList") ||
         has("kind: NodeList") || (has_key("nodeName") && has_key("containers")) ||
         has_key("allocatable") || has_key("disruptionsAllowed");
}

// A support bundle has pods-errors.json if its collector could not list pods.
bool reportsFailedList(const std::string& path) {
  constexpr std::string_view kEnd = "-errors.json";
  return path.ends_with(kEnd) && isVital(kindOfPath(path.substr(0, path.size() - kEnd.size())));
}

void countReadyPods(const ObjectText& object, ReadReport& report) {
  const bool controls = object.api_version == "apps/v1" || object.kind == "ReplicationController";
  if (!controls && object.kind != "PodDisruptionBudget") return;
  const char* field = !controls                    ? "currentHealthy"
                      : object.kind == "DaemonSet" ? "numberReady"
                                                   : "readyReplicas";
  const auto ready =
      base::parseNumber<std::uint32_t>(jsonMember(jsonMember(object.json, "status"), field));
  if (ready.value_or(0) == 0) return;
  const std::string_view meta = jsonMember(object.json, "metadata");
  const std::string ns = textMember(meta, "namespace");
  report.ready_pods[ns.empty() ? "default" : ns]
                   [fmt::format("{}/{}", object.kind, textMember(meta, "name"))] = *ready;
}

void noteControlPlaneSigns(const ObjectText& object, snapshot::ControlPlaneSigns& signs) {
  if (object.kind.ends_with("WebhookConfiguration") && !nestedTooDeep(object.json))
    signs.webhook_configurations.emplace_back(object.json);
  if (object.kind != "Node") return;
  const std::string version =
      textMember(jsonMember(jsonMember(object.json, "status"), "nodeInfo"), "kubeletVersion");
  if (!version.starts_with("v1.")) return;
  const auto minor = base::parseNumber<int>(version.substr(3, version.find('.', 3) - 3));
  signs.newest_kubelet_minor = std::max(signs.newest_kubelet_minor, minor.value_or(0));
}

std::string placeOfObject(const ObjectText& object, const std::string& name) {
  return object.line == 0 ? name : fmt::format("{}:{}", name, object.line);
}

base::Status noNodes(const ReadReport& report) {
  const auto& causes = report.broken_files.empty() ? report.problems : report.broken_files;
  const std::string cause = causes.empty() ? "" : " (" + base::oneLine(causes.front(), 400) + ")";
  return base::invalid(
      fmt::format("no nodes in these files{}; save them with: {}", cause, saveCommand()));
}

// The scheduler tells workloads apart by the uids of their controllers, which a file may lack.
void makeOwnerUidsUnique(snapshot::ClusterObjects& objects) {
  std::unordered_map<Symbol, std::tuple<Symbol, Symbol, Symbol>> first_users;
  for (const kubeapi::PodPtr& pod : std::vector(objects.all<kubeapi::Pod>())) {
    const auto& owners = pod->meta.owners;
    const auto owner = std::ranges::find_if(owners, &kubeapi::OwnerReference::controller);
    if (owner == owners.end()) continue;
    const std::tuple identity(pod->meta.ns, owner->kind, owner->name);
    if (!owner->uid.empty() && first_users.emplace(owner->uid, identity).first->second == identity)
      continue;
    auto copy = std::make_shared<kubeapi::Pod>(*pod);
    copy->meta.owners[static_cast<std::size_t>(owner - owners.begin())].uid =
        fmt::format("{}/{}/{}", owner->kind.view(), pod->meta.ns.view(), owner->name.view());
    objects.put<kubeapi::Pod>(std::move(copy));
  }
}

// Anonymised dumps give all objects the same UID, so the scheduler would treat all pods as one.
void makeUidsUnique(snapshot::ClusterObjects& objects) {
  std::unordered_set<Symbol> seen;
  std::unordered_set<std::string> renamed;
  for (const kubeapi::PodPtr& pod : std::vector(objects.all<kubeapi::Pod>())) {
    if (seen.insert(pod->meta.uid).second) continue;
    auto copy = std::make_shared<kubeapi::Pod>(*pod);
    copy->meta.uid = *renamed.insert(kubeapi::objectKey(pod->meta)).first;
    objects.put<kubeapi::Pod>(std::move(copy));
  }
  if (renamed.empty()) return;
  // Update the claims' owner UIDs too, because a pod must own the claim of its ephemeral volume.
  for (const auto& claim : std::vector(objects.all<kubeapi::PersistentVolumeClaim>())) {
    auto copy = std::make_shared<kubeapi::PersistentVolumeClaim>(*claim);
    for (kubeapi::OwnerReference& owner : copy->meta.owners) {
      const std::string key = claim->meta.ns.str() + "/" + owner.name.str();
      if (owner.kind.view() == "Pod" && renamed.contains(key)) owner.uid = key;
    }
    objects.put<kubeapi::PersistentVolumeClaim>(std::move(copy));
  }
}

}  // namespace

struct ClusterReader::Decoders {
  DecodersOf<decltype(scheduling::kWatchedResources)>::Type each;
  kubeapi::Decoder<kubeapi::WorkloadController> controllers;
};

ClusterReader::ClusterReader(snapshot::ClusterObjects& into, TakeOther other,
                             snapshot::Progress progress)
    : into_(into),
      other_(std::move(other)),
      progress_(std::move(progress)),
      decoders_(std::make_unique<Decoders>()) {}
ClusterReader::~ClusterReader() = default;

void ClusterReader::take(const ObjectText& found, const std::string& name) {
  if (describesApiResource(found)) {
    ++report_.ignored["APIResource"];
    return;
  }
  noteFullNodeSigns(found, report_.full_node_signs);
  report_.must_gather |= name.find("cluster-scoped-resources/") != std::string::npos;
  ObjectText object = found;
  if (const KnownKind* known = knownKindOf(found, name)) {
    object.kind = known->kind;
    object.api_version = known->api_version;
    if (found.kind != known->kind && !found.kind.empty() &&
        base::lowerCase(found.kind) != base::lowerCase(known->kind))
      report_.misspelt[base::oneLine(found.kind, 100)] = known->kind;
    if (isVital(known)) vital_files_.insert(name);
    countReadyPods(object, report_);
    if (decode(object, name)) {
      noteControlPlaneSigns(object, report_.control_plane_signs);
      decodeController(object, name);
      return;
    }
  }
  if (decodeController(object, name)) return;
  noteControlPlaneSigns(object, report_.control_plane_signs);
  if (other_ && other_(object)) return;
  if (object.kind.empty()) reportWithoutKind(object, name);
  ++report_.ignored[object.kind.empty() ? "(without a kind)" : base::oneLine(object.kind, 100)];
}

// Decodes and stores the object. Returns false if scheduling does not read this kind.
bool ClusterReader::decode(const ObjectText& object, const std::string& name) {
  bool watched = false;
  const auto try_one = [&]<typename T>(const scheduling::WatchedResource<T>& resource) {
    if (watched || object.kind != resource.kind || object.api_version != resource.apiVersion())
      return;
    watched = true;
    auto decoded = std::get<kubeapi::Decoder<T>>(decoders_->each).object(object.json);
    if (!decoded) {
      reportBad(object, name, decoded.error());
      return;
    }
    into_.put(completed<T>(std::move(*decoded), resource.scope));
    if (++report_.objects % kObjectsPerReport == 0 && progress_)
      progress_("objects read", report_.objects, 0);
  };
  scheduling::forEachWatchedResource(try_one);
  try_one(snapshot::kClaimTemplates);
  return watched;
}

// Returns false if the object is not a controller, or if readControllers() was not called.
bool ClusterReader::decodeController(const ObjectText& object, const std::string& name) {
  const snapshot::ControllerResource* resource =
      controllers_ == nullptr ? nullptr
                              : snapshot::controllerResourceOf(object.api_version, object.kind);
  if (resource == nullptr) return false;
  if (auto decoded = decoders_->controllers.object(object.json)) {
    controllers_->of(resource->id)
        .objects.put(completed(std::move(*decoded), scheduling::Scope::kNamespaced));
  } else {
    reportBad(object, name, decoded.error());
  }
  return true;
}

void ClusterReader::reportBad(const ObjectText& object, const std::string& name,
                              const base::Status& why) {
  const std::string own_name = textMember(jsonMember(object.json, "metadata"), "name");
  const std::string problem =
      fmt::format("{}: {}: {}{}", placeOfObject(object, name), object.kind, why.message(),
                  own_name.empty() ? "" : " (" + base::oneLine(own_name, 100) + ")");
  ++report_.bad;
  if (report_.problems.size() < kMaxProblems) report_.problems.push_back(problem);
  bool grave = object.kind == "PodDisruptionBudget";
  if (object.kind == "Pod") {
    const std::string phase = textMember(jsonMember(object.json, "status"), "phase");
    if (phase == "Succeeded" || phase == "Failed") return;
    const std::string node = textMember(jsonMember(object.json, "spec"), "nodeName");
    if (!node.empty()) report_.nodes_of_bad_pods.insert(node);
    grave = node.empty() &&
            (phase != "Pending" || object.json.find("\"nodeName\"") != std::string_view::npos);
  }
  if (grave && report_.grave_problem.empty()) report_.grave_problem = problem;
}

void ClusterReader::reportWithoutKind(const ObjectText& object, const std::string& name) {
  if (name.ends_with("insights-operator/gathers.json")) report_.insights_archive = true;
  if (reportsFailedList(name)) report_.broken_files.push_back(name + " says that listing failed");
  if (!jsonMember(object.json, "Items").empty() && !jsonMember(object.json, "selfLink").empty())
    report_.broken_files.push_back(name + " has the internal format of a very old kubectl");
  // Report only named objects without a resourceVersion. Archives hold much unrelated JSON, and
  // pods, nodes and budgets from an API server have already been recognised by their fields.
  const std::string_view meta = jsonMember(object.json, "metadata");
  if (jsonMember(meta, "name").empty() || !jsonMember(meta, "resourceVersion").empty()) return;
  if (report_.without_kind++ == 0) report_.first_without_kind = placeOfObject(object, name);
}

base::Status ClusterReader::readText(std::string_view text, const std::string& name) {
  TextWindow window{std::string(text)};
  return eachObject(
      window, name, [&](const ObjectText& object) { take(object, name); },
      [&](std::string_view kind, std::size_t items) {
        report_.lists.push_back({std::string(kind), items, name});
      });
}

base::Status ClusterReader::readPath(const std::string& path) {
  const auto read = eachObjectIn(
      {path}, {}, [&](const ObjectText& object, const std::string& file) { take(object, file); });
  if (!read) return read.error();
  report_.lists.insert(report_.lists.end(), read->lists.begin(), read->lists.end());
  for (const SkippedFile& file : read->skipped) {
    const bool vital = file.path == nameOfFile(path) || vital_files_.contains(file.path) ||
                       reportsFailedList(file.path) || looksVital(file.path);
    (vital ? report_.broken_files : report_.foreign_files).push_back(file.reason);
  }
  return {};
}

bool takeAdmissionObject(const ObjectText& object, snapshot::Snapshot& snapshot) {
  const bool admits = std::ranges::any_of(
      snapshot::kAdmissionResources, [&](const auto& each) { return object.kind == each.kind; });
  if (!admits || nestedTooDeep(object.json)) return false;
  snapshot.admission.push_back({std::string(object.kind), std::string(object.json)});
  return true;
}

bool takeAutoscaler(const ObjectText& object, snapshot::Snapshot& snapshot) {
  if (object.kind != "HorizontalPodAutoscaler") return false;
  if (auto decoded = kubeapi::Decoder<kubeapi::HorizontalPodAutoscaler>().object(object.json)) {
    snapshot.autoscalers.put(completed(std::move(*decoded), scheduling::Scope::kNamespaced));
  } else {
    snapshot.unread_selectors = "a HorizontalPodAutoscaler";
  }
  return true;
}

// The API group is checked because Calico also has a kind NetworkPolicy.
bool takeNetworkPolicy(const ObjectText& object, snapshot::Snapshot& snapshot) {
  if (object.kind != "NetworkPolicy" || !object.api_version.starts_with("networking.k8s.io/"))
    return false;
  if (auto decoded = kubeapi::Decoder<kubeapi::NetworkPolicy>().object(object.json)) {
    snapshot.network_policies.put(completed(std::move(*decoded), scheduling::Scope::kNamespaced));
  } else {
    snapshot.unread_selectors = "a NetworkPolicy";
  }
  return true;
}

base::Status readSnapshot(const std::vector<std::string>& paths, snapshot::Snapshot& snapshot,
                          const snapshot::Progress& progress, bool with_controllers) {
  base::Status state;
  Origin origin = Origin::kFiles;
  snapshot::UsageSample usage;
  const auto other = [&](const ObjectText& object) {
    if (isAutoscalerStatus(object)) {
      snapshot.autoscaler_status = readAutoscalerStatus(std::string(object.json));
      return true;
    }
    if (object.kind != kStateKind || object.api_version != kStateApiVersion)
      return takeAdmissionObject(object, snapshot) || takePodMetrics(object, usage) ||
             (with_controllers &&
              (takeNetworkPolicy(object, snapshot) || takeAutoscaler(object, snapshot)));
    origin = Origin::kScheduler;
    state = readSchedulerState(object.json, snapshot);
    return true;
  };
  ClusterReader reader(snapshot.objects, other, progress);
  if (with_controllers) reader.readControllers(snapshot.controllers);
  for (const std::string& path : paths) {
    if (base::Status status = reader.readPath(path); !status.ok()) return status;
    if (!state.ok()) return state.withPrefix(path + ": SchedulerState");
  }
  if (snapshot.objects.all<kubeapi::Node>().empty()) return noNodes(reader.report());
  if (!usage.pods.empty())
    snapshot.usage = std::make_shared<const snapshot::UsageSample>(std::move(usage));
  makeUidsUnique(snapshot.objects);
  makeOwnerUidsUnique(snapshot.objects);
  std::vector<std::string> names(paths.size());
  std::ranges::transform(paths, names.begin(), nameOfFile);
  snapshot.input = {firstFewNames(names), missingInput(snapshot.objects, reader.report(), origin),
                    unreadDeviceResources(snapshot.objects, reader.report(), origin),
                    reader.report().full_node_signs, reader.report().control_plane_signs};
  return {};
}

}  // namespace stowage::input
