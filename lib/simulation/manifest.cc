#include "simulation/manifest.h"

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

void setPriority(Json& spec, const ManifestOptions& options) {
  const std::string name = textOf(spec, "priorityClassName");
  if (name.empty() || spec.contains("priority")) return;
  const auto found = std::find_if(options.priorities.begin(), options.priorities.end(),
                                  [&](const auto& each) { return each.first == name; });
  if (found != options.priorities.end()) spec["priority"] = found->second;
  if (name == "system-cluster-critical") spec["priority"] = 2'000'000'000;
  if (name == "system-node-critical") spec["priority"] = 2'000'001'000;
}

base::Result<kubeapi::PodPtr> podOf(Json pod, const ManifestOptions& options) {
  setDefaults(pod["spec"]);
  setPriority(pod["spec"], options);
  Json& meta = pod["metadata"];
  if (textOf(meta, "namespace").empty()) meta["namespace"] = options.ns;
  if (textOf(meta, "name").empty()) meta["name"] = textOf(meta, "generateName") + "new";
  meta["uid"] = "new/" + textOf(meta, "namespace") + "/" + textOf(meta, "name");
  pod["status"] = {{"phase", "Pending"}};
  return kubeapi::Decoder<kubeapi::Pod>().object(pod.dump());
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
    if (kind_ == "Pod") return addPod(json_);
    const Json& spec = member(json_, "spec");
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
  const std::string kind_;
  Json json_;
  std::string ns_;
  std::string name_;
  Workload workload_;
};

bool isWorkload(const ObjectText& object) {
  const std::string_view kind = object.kind;
  const std::string_view version = object.api_version;
  if (kind == "Pod") return version == "v1";
  if (kind == "Job") return version == "batch/v1";
  return version == "apps/v1" && (kind == "Deployment" || kind == "ReplicaSet" ||
                                  kind == "StatefulSet" || kind == "DaemonSet");
}

}  // namespace

ManifestOptions manifestOptions(const Snapshot& snapshot) {
  static const base::Symbol is_default(kubeapi::kDefaultStorageClass);
  ManifestOptions options;
  options.priorities = snapshot.priorities;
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

base::Result<std::vector<Workload>> readManifest(TextWindow& text, const std::string& name,
                                                 const ManifestOptions& options) {
  std::vector<Workload> workloads;
  base::Status problem;
  const base::Status read = eachObject(text, name, [&](const ObjectText& object) {
    std::optional<base::Result<Workload>> workload;
    if (isWorkload(object)) {
      workload = WorkloadReader(object, options).read();
    } else if (options.other) {
      workload = options.other(object);
    }
    if (!workload) return;
    if (*workload) {
      workloads.push_back(std::move(**workload));
    } else if (problem.ok()) {
      problem =
          workload->error().withPrefix(fmt::format("{}:{}: {}", name, object.line, object.kind));
    }
  });
  if (!read.ok()) return base::fail(read);
  if (!problem.ok()) return base::fail(problem);
  if (workloads.empty())
    return base::fail(base::invalid(
        name +
        " has no Pod, Deployment, ReplicaSet, StatefulSet, DaemonSet, Job or StatefulGroup"));
  return workloads;
}

base::Result<std::vector<Workload>> readManifestFile(const std::string& path,
                                                     const ManifestOptions& options) {
  auto text = TextWindow::open(path);
  if (!text) return base::fail(text.error());
  return readManifest(*text, path == "-" ? "standard input" : path, options);
}

}  // namespace stowage::simulation
