#include "simulation/workload.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <utility>

#include "base/text.h"
#include "kubeapi/decode.h"
#include "kubeapi/kept_annotations.h"
#include "simulation/daemon_pods.h"

namespace stowage::simulation {
namespace {

using Json = nlohmann::json;

const Json& member(const Json& object, const char* name) {
  static const Json kNothing;
  if (!object.is_object()) return kNothing;
  const auto found = object.find(name);
  return found == object.end() ? kNothing : *found;
}

std::string textOf(const Json& object, const char* name) {
  const Json& value = member(object, name);
  return value.is_string() ? value.get<std::string>() : std::string();
}

// Source: pkg/apis/core/v1/defaults.go, v1.36.
void setDefaults(Json& spec) {
  if (!spec.is_object()) return;
  if (textOf(spec, "schedulerName").empty()) spec["schedulerName"] = "default-scheduler";
  const bool host_network = member(spec, "hostNetwork") == true;
  for (const char* list : {"containers", "initContainers"}) {
    const auto containers = spec.find(list);
    if (containers == spec.end() || !containers->is_array()) continue;
    for (Json& container : *containers) {
      if (const Json limits = member(member(container, "resources"), "limits");
          limits.is_object()) {
        Json requests = limits;
        const Json own = member(container["resources"], "requests");
        if (own.is_object()) requests.update(own);
        container["resources"]["requests"] = std::move(requests);
      }
      if (!host_network || !member(container, "ports").is_array()) continue;
      for (Json& port : container["ports"]) {
        if (port.is_object() && !port.contains("hostPort"))
          port["hostPort"] = member(port, "containerPort");
      }
    }
  }
}

// nullopt: its PriorityClass is not known.
std::optional<Json> priorityOf(const Json& spec, const ManifestOptions& options) {
  if (!member(spec, "priority").is_null()) return std::make_optional(member(spec, "priority"));
  const std::string name = textOf(spec, "priorityClassName");
  if (name == "system-cluster-critical") return std::make_optional<Json>(2'000'000'000);
  if (name == "system-node-critical") return std::make_optional<Json>(2'000'001'000);
  const auto found = std::find_if(options.priorities.rbegin(), options.priorities.rend(),
                                  [&](const auto& each) { return each.first == name; });
  if (found != options.priorities.rend()) return std::make_optional<Json>(found->second);
  return name.empty() ? std::make_optional<Json>(0) : std::nullopt;
}

// A pod with spec.nodeName bypasses the scheduler. The kubelet admits it if the node has the
// resources and labels, whatever its NoSchedule taints are. This pod fits under the same rules.
kubeapi::PodPtr requiringItsNode(const kubeapi::Pod& pod) {
  auto copy = std::make_shared<kubeapi::Pod>(pod);
  kubeapi::PodSpec& spec = copy->spec;
  auto& required = spec.affinity.node_required;
  if (!required) required.emplace().terms.emplace_back();
  for (kubeapi::NodeSelectorTerm& term : required->terms) {
    term.match_fields.push_back(
        {"metadata.name", kubeapi::SelectorOperator::kIn, {spec.node_name}});
  }
  kubeapi::Toleration& toleration = spec.tolerations.emplace_back();
  toleration.op = kubeapi::TolerationOperator::kExists;
  toleration.effect = kubeapi::TaintEffect::kNoSchedule;
  spec.node_name = {};
  return copy;
}

base::Result<kubeapi::PodPtr> podOf(Json pod, const ManifestOptions& options) {
  setDefaults(pod["spec"]);
  if (const auto priority = priorityOf(pod["spec"], options)) pod["spec"]["priority"] = *priority;
  Json& meta = pod["metadata"];
  if (textOf(meta, "namespace").empty()) meta["namespace"] = options.ns;
  if (textOf(meta, "name").empty()) meta["name"] = textOf(meta, "generateName") + "new";
  meta["uid"] = "new/" + textOf(meta, "namespace") + "/" + textOf(meta, "name");
  pod["status"] = {{"phase", "Pending"}};
  auto read = kubeapi::Decoder<kubeapi::Pod>().object(pod.dump());
  if (!read || (*read)->spec.node_name.empty()) return read;
  return requiringItsNode(**read);
}

base::Result<kubeapi::PersistentVolumeClaimPtr> claimOf(Json claim,
                                                        const ManifestOptions& options) {
  Json& meta = claim["metadata"];
  if (textOf(meta, "namespace").empty()) meta["namespace"] = options.ns;
  meta["uid"] = "new/" + textOf(meta, "namespace") + "/" + textOf(meta, "name");
  if (member(claim["spec"], "storageClassName").is_null() && !options.storage_class.empty())
    claim["spec"]["storageClassName"] = options.storage_class;
  claim["status"] = {{"phase", "Pending"}};
  return kubeapi::Decoder<kubeapi::PersistentVolumeClaim>().object(claim.dump());
}

base::Status describeSpec(const Json& spec, const ManifestOptions& options, Workload& workload) {
  if (!priorityOf(spec, options)) {
    workload.notes.push_back(
        fmt::format("{}: PriorityClass {} is not known, so the pods count with priority 0",
                    workload.name, textOf(spec, "priorityClassName")));
  }
  for (const Json& volume : member(spec, "volumes")) {
    const Json& from = member(member(volume, "ephemeral"), "volumeClaimTemplate");
    if (from.is_null()) continue;
    const std::string name = textOf(volume, "name");
    auto claim = claimOf({{"metadata", {{"name", name}}}, {"spec", member(from, "spec")}}, options);
    if (!claim) return claim.error().withPrefix("volume " + name);
    workload.ephemeral.push_back(std::move(*claim));
  }
  return {};
}

// A list where an object belongs is an exception of the JSON library.
template <typename Read>
auto caught(const Read& read) -> decltype(read()) {
  try {
    return read();
  } catch (const Json::exception&) {
    return base::fail(base::invalid("a field of the metadata or the spec is misplaced"));
  }
}

// How many pods a workload asks for; nullopt: that is no number.
std::optional<std::size_t> replicasOf(const std::string& kind, const Json& spec) {
  const auto number = [&](const char* name, std::size_t otherwise) -> std::optional<std::size_t> {
    const Json& value = member(spec, name);
    if (value.is_null()) return otherwise;
    if (!value.is_number_unsigned()) return std::nullopt;
    return value.get<std::size_t>();
  };
  if (kind != "Job") return number("replicas", 1);
  const auto parallelism = number("parallelism", 1);
  const auto completions = number("completions", parallelism.value_or(1));
  if (!parallelism || !completions) return std::nullopt;
  return std::min(*parallelism, *completions);
}

class WorkloadReader {
 public:
  WorkloadReader(const ObjectText& object, const ManifestOptions& options)
      : options_(options), kind_(object.kind), json_(Json::parse(object.json, nullptr, false)) {}

  base::Result<Workload> read() {
    if (!json_.is_object()) return base::fail(base::invalid("malformed JSON"));
    return caught([&] { return readObject(); });
  }

 private:
  base::Result<Workload> readObject() {
    Json& meta = json_["metadata"];
    if (textOf(meta, "namespace").empty()) meta["namespace"] = options_.ns;
    ns_ = textOf(meta, "namespace");
    name_ = textOf(meta, "name");
    if (name_.empty()) name_ = textOf(meta, "generateName");
    workload_.name = fmt::format("{} {}/{}", kind_, ns_, name_);
    if (kind_ == "CronJob") {
      kind_ = "Job";
      json_["spec"] = Json(member(member(json_["spec"], "jobTemplate"), "spec"));
    }
    const Json& spec = member(json_, "spec");
    const Json& pod_spec = kind_ == "Pod" ? spec : member(member(spec, "template"), "spec");
    if (base::Status status = describeSpec(pod_spec, options_, workload_); !status.ok())
      return base::fail(status);
    if (kind_ == "Pod") return addPod(json_);
    const auto replicas = replicasOf(kind_, spec);
    if (!replicas) return base::fail(base::invalid("its number of pods is no number"));
    if (*replicas > options_.most_pods)
      return base::fail(base::invalid(fmt::format("{} pods are too many; at most {} are tried",
                                                  *replicas, options_.most_pods)));
    if (!member(spec, "template").is_object())
      return base::fail(base::invalid("spec.template: required"));
    for (std::size_t i = 0; i < *replicas; ++i) {
      if (auto added = addReplica(i); !added) return added;
    }
    if (kind_ == "DaemonSet") {
      putOnEveryNode();
    } else if (kind_ == "StatefulSet") {
      addController<kubeapi::StatefulSet>();
    } else if (kind_ != "Job") {
      addController<kubeapi::ReplicaSet>();
    }
    return std::move(workload_);
  }

  void putOnEveryNode() {
    workload_.per_node = true;
    const std::vector<kubeapi::PodPtr> examples = std::exchange(workload_.pods, {});
    if (options_.cluster == nullptr || examples.empty()) return;
    workload_.pods = daemonPods(*examples.front(), name_, *options_.cluster);
    workload_.replaced = podsOfDaemonSet(ns_, name_, *options_.cluster);
  }

  template <typename Controller>
  void addController() {
    const Json object = {
        {"metadata", {{"name", name_}, {"namespace", ns_}, {"uid", "new/" + ns_ + "/" + name_}}},
        {"spec", {{"selector", member(member(json_, "spec"), "selector")}}}};
    if (auto read = kubeapi::Decoder<Controller>().object(object.dump()))
      workload_.controllers.emplace_back(kubeapi::ObjectChange<Controller>{nullptr, *read});
  }

  // Workload as it is so far, or why the pod cannot be read.
  base::Result<Workload> addPod(Json pod) {
    auto read = podOf(std::move(pod), options_);
    if (!read) return base::fail(read.error());
    workload_.pods.push_back(std::move(*read));
    return workload_;
  }

  base::Result<Workload> addReplica(std::size_t number) {
    const Json& pod_template = member(member(json_, "spec"), "template");
    Json pod = {{"metadata", member(pod_template, "metadata")},
                {"spec", member(pod_template, "spec")}};
    const std::string name = fmt::format("{}-{}", name_, number);
    pod["metadata"]["name"] = name;
    pod["metadata"]["namespace"] = ns_;
    pod["metadata"]["ownerReferences"] = {{{"apiVersion", textOf(json_, "apiVersion")},
                                           {"kind", kind_ == "Deployment" ? "ReplicaSet" : kind_},
                                           {"name", name_},
                                           {"uid", "new/" + ns_ + "/" + name_},
                                           {"controller", true}}};
    const Json& claims = member(member(json_, "spec"), "volumeClaimTemplates");
    if (claims.is_array()) {
      for (const Json& claim : claims) {
        if (auto added = addClaim(claim, name, pod["spec"]); !added)
          return base::fail(added.error());
      }
    }
    auto read = podOf(std::move(pod), options_);
    if (!read) return base::fail(read.error());
    workload_.pods.push_back(std::move(*read));
    return Workload{};
  }

  base::Result<bool> addClaim(Json claim, const std::string& pod, Json& pod_spec) {
    const std::string volume = textOf(member(claim, "metadata"), "name");
    const std::string name = volume + "-" + pod;
    claim["metadata"]["name"] = name;
    claim["metadata"]["namespace"] = ns_;
    auto read = claimOf(std::move(claim), options_);
    if (!read) return base::fail(read.error().withPrefix("claim " + volume));
    workload_.claims.push_back(std::move(*read));
    pod_spec["volumes"].push_back(
        {{"name", volume}, {"persistentVolumeClaim", {{"claimName", name}}}});
    return true;
  }

  const ManifestOptions& options_;
  std::string kind_;
  Json json_;
  std::string ns_;
  std::string name_;
  Workload workload_;
};

bool isWorkload(const ObjectText& object) {
  const std::string_view kind = object.kind;
  const std::string_view version = object.api_version;
  if (kind == "Pod") return version == "v1";
  if (kind == "Job" || kind == "CronJob") return version == "batch/v1";
  return version == "apps/v1" && (kind == "Deployment" || kind == "ReplicaSet" ||
                                  kind == "StatefulSet" || kind == "DaemonSet");
}

}  // namespace

ManifestOptions manifestOptions(const Snapshot& snapshot) {
  static const base::Symbol is_default(kubeapi::kDefaultStorageClass);
  ManifestOptions options;
  for (const AdmissionObject& each : snapshot.admission) {
    if (each.kind == "PriorityClass") readPriorityClasses(each.json, options.priorities);
  }
  options.cluster = &snapshot.objects;
  for (const auto& each : snapshot.objects.all<kubeapi::StorageClass>()) {
    const base::Symbol* mark = each->meta.annotations.find(is_default);
    if (mark != nullptr && mark->view() == "true") options.storage_class = each->meta.name.str();
  }
  return options;
}

base::Result<kubeapi::PodPtr> podFromJson(std::string_view json, const ManifestOptions& options) {
  return caught([&] { return podOf(Json::parse(json), options); });
}

base::Result<kubeapi::PersistentVolumeClaimPtr> claimFromJson(std::string_view json,
                                                              const ManifestOptions& options) {
  return caught([&] { return claimOf(Json::parse(json), options); });
}

base::Status describePods(std::string_view json, const ManifestOptions& options,
                          Workload& workload) {
  const Json pod = Json::parse(json, nullptr, false);
  return describeSpec(member(pod, "spec"), options, workload);
}

void readPriorityClasses(std::string_view json, Priorities& priorities) {
  const auto take = [&](const Json& object) {
    const std::string name = textOf(member(object, "metadata"), "name");
    const Json& value = member(object, "value");
    if (name.empty() || !(value.is_null() || value.is_number_integer())) return;
    const std::int32_t priority = value.is_null() ? 0 : value.get<std::int32_t>();
    priorities.emplace_back(name, priority);
    if (member(object, "globalDefault") == true) priorities.emplace_back("", priority);
  };
  const Json all = Json::parse(json, nullptr, false);
  take(all);
  for (const Json& item : member(all, "items")) take(item);
}

std::optional<base::Result<Workload>> readWorkload(const ObjectText& object,
                                                   const ManifestOptions& options) {
  if (isWorkload(object)) return WorkloadReader(object, options).read();
  if (options.other) return options.other(object, options);
  return std::nullopt;
}

}  // namespace stowage::simulation
