#include "input/manifests/manifest.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <map>
#include <memory>
#include <set>
#include <type_traits>
#include <utility>

#include "base/one_line.h"
#include "base/text.h"
#include "input/manifests/controller_pods.h"
#include "input/manifests/device_objects.h"
#include "input/manifests/manifest_gangs.h"
#include "input/manifests/manifest_objects.h"
#include "input/manifests/pod_groups.h"
#include "input/manifests/running_pods.h"
#include "input/manifests/spark_pods.h"
#include "input/manifests/unknown_fields.h"
#include "input/missing_input.h"
#include "kubeapi/decode.h"
#include "kubeapi/resources.h"
#include "simulation/virtual_volumes.h"

namespace stowage::input {
namespace {

constexpr std::size_t kMaxManifestNotes = 30;
constexpr std::size_t kLongestManifestNote = 2000;

// Does in memory what the API server and the controllers do with the objects of a manifest.
class ManifestApplier {
 public:
  explicit ManifestApplier(ManifestOptions options)
      : options_(std::move(options)),
        cluster_(options_.cluster != nullptr ? *options_.cluster : snapshot::ClusterObjects()),
        running_(cluster_),
        all_classes_(!cluster_.all<kubeapi::StorageClass>().empty()) {}

  base::Result<Manifest> apply(const std::vector<ManifestObject>& all, const std::string& name,
                               const std::vector<std::string>& notes) && {
    for (const std::string& each : notes) note(each);
    const std::vector<const ManifestObject*> objects = distinct(all);
    base::Status status = readEach(objects, &ManifestApplier::readSetting);
    options_.storage_class = simulation::defaultStorageClass(cluster_).str();
    if (status.ok()) status = readEach(objects, &ManifestApplier::readShared);
    if (status.ok()) status = readEach(objects, &ManifestApplier::readWorkload);
    if (!status.ok()) return base::fail(status);
    const auto has_pods = [](const Workload& each) { return !each.pods.empty(); };
    if (workloads_.empty() || (!left_out_.empty() && std::ranges::none_of(workloads_, has_pods))) {
      return base::fail(base::invalid(fmt::format(
          "{} has no {}{}{}", name,
          workloads_.empty()
              ? "Pod, Deployment, StatefulSet, DaemonSet, Job or other object with a pod template"
              : "workload with more than 0 replicas",
          left_out_.empty() ? "" : "; " + leftOut(),
          idle_hooks_.empty() ? "" : "; " + idleHooks())));
    }
    for (const scheduling::ResourceChange& change : shared_.objects)
      std::visit([&](const auto& each) { cluster_.put(each.after); }, change);
    findHangingGangs(cluster_, workloads_);
    Workload& first = workloads_.front();
    first.objects.insert(first.objects.end(), shared_.objects.begin(), shared_.objects.end());
    first.shared_claims = std::move(shared_.shared_claims);
    first.claim_templates = std::move(shared_.claim_templates);
    noteClaims();
    std::vector<std::string> all_notes = allNotes();
    return Manifest{std::move(workloads_), std::move(all_notes)};
  }

 private:
  void note(const std::string& text) {
    if (noted_.insert(text).second) notes_.push_back(text);
  }

  base::Status readEach(const std::vector<const ManifestObject*>& objects,
                        base::Status (ManifestApplier::*read)(const ManifestObject&)) {
    for (const ManifestObject* object : objects) {
      if (base::Status status = (this->*read)(*object); !status.ok())
        return blameTemplate(object->file, status.withPrefix(object->place()));
    }
    return {};
  }

  // Keeps the last of any duplicates. Drops unused Helm hooks, and workloads whose owner is listed.
  std::vector<const ManifestObject*> distinct(const std::vector<ManifestObject>& all) {
    std::map<std::string, const ManifestObject*> last;
    const auto key = [](const ManifestObject& object) {
      return object.title() + (object.isBuiltInWorkload() ? "" : " " + std::string(object.group()));
    };
    for (const ManifestObject& object : all) last[key(object)] = &object;
    std::vector<const ManifestObject*> objects;
    for (const ManifestObject& object : all) {
      if (!object.generated_name && last[key(object)] != &object) {
        if (object.isBuiltInWorkload())
          note(object.title() + " is in the manifest more than once; the last one counts");
        continue;
      }
      const auto owners = object.fields()["metadata"]["ownerReferences"].items();
      const bool owned = std::ranges::any_of(owners, [&](const JsonField& owner) {
        return last.contains(
            fmt::format("{} {}/{}", owner["kind"].text(), object.ns, owner["name"].text()));
      });
      if (owned && object.isBuiltInWorkload()) continue;
      if (object.isIdleHelmHook()) {
        if (!object.surelyMakesNoPods()) idle_hooks_.push_back(object.title());
        continue;
      }
      objects.push_back(&object);
      if (object.isBuiltInWorkload()) titles_.insert(object.title());
      if (!object.surelyMakesNoPods()) ++namesakes_[object.ns + "/" + object.name];
    }
    return objects;
  }

  // Reads an object that affects the workloads, such as an autoscaler or a StorageClass.
  base::Status readSetting(const ManifestObject& object) {
    if (isAutoscaler(object)) {
      const JsonField spec = object.fields()["spec"];
      const std::string kind = spec["scaleTargetRef"]["kind"].text();
      const JsonField least =
          spec[object.kind == "ScaledObject" ? "minReplicaCount" : "minReplicas"];
      least_[fmt::format("{} {}/{}", kind.empty() ? "Deployment" : kind, object.ns,
                         spec["scaleTargetRef"]["name"].text())] =
          static_cast<std::size_t>(std::max<std::int64_t>(least.integer().value_or(1), 0));
      return {};
    }
    // A Rollout of Argo may take its template from a Deployment, which then has no replicas itself.
    if (const std::string target = workloadRefOf(object); !target.empty()) {
      rollouts_[target] = static_cast<std::size_t>(
          std::max<std::int64_t>(object.fields()["spec"]["replicas"].integer().value_or(1), 0));
    }
    if (!object.surelyMakesNoPods()) return {};
    if (options_.admission.add(object.kind, object.fields(), object.ns)) return {};
    if (object.kind == "StorageClass") return add<kubeapi::StorageClass>(object);
    if (object.kind == "PersistentVolume") return add<kubeapi::PersistentVolume>(object);
    if (object.kind == "Namespace") return add<kubeapi::Namespace>(object);
    if (object.kind == "Service" && !object.generated_name) return add<kubeapi::Service>(object);
    return {};
  }

  // Returns the title() of the workload in a Rollout's spec.workloadRef, or "" if there is none.
  static std::string workloadRefOf(const ManifestObject& object) {
    if (object.kind != "Rollout") return {};
    const JsonField target = object.fields()["spec"]["workloadRef"];
    if (!target.given()) return {};
    return fmt::format("{} {}/{}", target["kind"].text(), object.ns, target["name"].text());
  }

  static bool isAutoscaler(const ManifestObject& object) {
    return object.kind == "HorizontalPodAutoscaler" ||
           (object.kind == "ScaledObject" && object.group() == "keda.sh");
  }

  template <typename T>
  base::Status add(const ManifestObject& object) {
    const auto read = kubeapi::Decoder<T>().object(object.json);
    if (!read) return read.error();
    auto made = std::make_shared<T>(**read);
    kubeapi::ObjectMeta& meta = made->meta;
    meta.ns = std::is_same_v<T, kubeapi::Service> ? object.ns : "";
    meta.uid = "new/" + object.title();
    const auto old = cluster_.find<T>(meta.ns, meta.name);
    meta.creation_time = old != nullptr ? old->meta.creation_time : base::WallTime::max();
    if constexpr (std::is_same_v<T, kubeapi::PersistentVolume>) {
      if (old != nullptr) return {};
      made->phase = "Available";
    } else if constexpr (std::is_same_v<T, kubeapi::Namespace>) {
      if (old != nullptr) *made = *old;
      for (const auto& [key, value] : (*read)->meta.labels) meta.labels.set(key, value);
      meta.labels.set("kubernetes.io/metadata.name", meta.name);
    }
    shared_.objects.emplace_back(cluster_.put<T>(std::move(made)));
    return {};
  }

  base::Status readShared(const ManifestObject& object) {
    if (object.kind == "PodGroup") return addPodGroup(object, options_.admission, shared_);
    if (object.api_version.starts_with("resource.k8s.io/v1beta"))
      note(fmt::format("an API server takes {} only if that version is switched on",
                       object.api_version));
    if (object.kind != "PersistentVolumeClaim") return addDeviceObject(object, cluster_, shared_);
    Workload user;
    auto claim = admittedClaim(object.fields(), object.ns, options_, user);
    if (!claim) return claim.error();
    if (user.refusal.empty()) {
      shared_.shared_claims.push_back(storedClaim(std::move(*claim), object.name));
    } else {
      note(fmt::format("the API server would refuse {}: {}", object.title(), user.refusal));
    }
    return {};
  }

  base::Status readWorkload(const ManifestObject& object) {
    if (object.surelyMakesNoPods() || isAutoscaler(object) ||
        titles_.contains(workloadRefOf(object)))
      return {};
    std::vector<kubeapi::PodPtr> running;
    if (!object.generated_name) running = running_.of(object.kind, object.ns, object.name);
    const std::size_t first = workloads_.size();
    base::Status status;
    if (object.isBuiltInWorkload()) {
      status = readBuiltIn(object, running.size());
    } else if (auto own = options_.other ? options_.other(object.text(), options_) : std::nullopt) {
      status = take(std::move(*own));
    } else {
      status = readCustom(object, running.size());
    }
    if (status.ok() && workloads_.size() > first) replace(std::move(running), workloads_[first]);
    return status;
  }

  base::Status take(base::Result<Workload> workload) {
    if (!workload) return workload.error();
    if (const auto& pods = workload->pods; !pods.empty()) {
      const std::size_t bytes = bytesOf(*pods.front());
      if (base::Status fits = checkLimits(pods.size(), bytes, options_); !fits.ok()) return fits;
      options_.most_pods -= pods.size();
      options_.most_bytes -= pods.size() * bytes;
      const auto amounts =
          kubeapi::podRequests(*pods.front(), kubeapi::RequestSource::kSpec).amounts;
      if (std::ranges::all_of(amounts, [](const auto& each) { return each.second == 0; }))
        without_requests_.push_back(workload->name);
    }
    for (const std::string& each : workload->notes) note(each);
    workloads_.push_back(std::move(*workload));
    return {};
  }

  base::Status readBuiltIn(const ManifestObject& object, std::size_t running) {
    if (object.api_version != object.servedVersion())
      note(fmt::format("the API server takes a {} only with apiVersion {}; it is simulated as such",
                       object.kind, object.servedVersion()));
    const JsonField fields = object.fields();
    if (object.generated_name && fields["metadata"]["name"].given())
      return base::invalid("metadata.name is not a valid name");
    if (object.kind == "Pod") {
      Workload workload;
      workload.name = object.title();
      auto pod = admittedPod(fields, object.ns, options_, workload);
      if (!pod) return pod.error();
      const PodOwner self = ownerOf(object);
      workload.pods = {
          storedPod(std::move(*pod), object.generated_name ? self.name : object.name, self.uid)};
      return takeOne(object, {fields, {}, 1, ""}, std::move(workload));
    }
    const JsonField spec =
        object.kind == "CronJob" ? fields["spec"]["jobTemplate"]["spec"] : fields["spec"];
    const auto count = podCountOf(spec);
    if (!count) return count.error();
    if (base::Status fits = checkLimits(*count, 0, options_); !fits.ok()) return fits;
    if (!spec["template"].isObject()) return base::invalid("spec.template: required");
    if (const auto unknown = unknownControllerFields(spec); !unknown.empty())
      note(fmt::format("{} has unknown fields, which are ignored: {}", object.title(),
                       fmt::join(unknown, ", ")));
    PodTemplate from{spec["template"], spec, *count, "spec.template"};
    if (object.servedVersion() != "batch/v1" && object.kind != "DaemonSet")
      scale(object, running, from);
    return takeOne(object, from, controllerPods(ownerOf(object), from, options_));
  }

  base::Status takeOne(const ManifestObject& object, const PodTemplate& from,
                       base::Result<Workload> workload) {
    base::Status status = take(std::move(workload));
    if (status.ok()) readGang(object, {&from, 1});
    return status;
  }

  // Applies gang settings to the workloads just added, of which there is one per template.
  void readGang(const ManifestObject& object, std::span<const PodTemplate> templates) {
    for (const std::string& each :
         readGangOf(object, templates, std::span(workloads_).last(templates.size())))
      note(each);
  }

  base::Status readCustom(const ManifestObject& object, std::size_t running) {
    // Kinds with these suffixes only hold templates for other objects, and create no pods.
    const bool describes =
        std::ranges::any_of(std::array{"Template", "Runtime", "Policy", "Class", "Definition"},
                            [&](const char* end) { return object.kind.ends_with(end); });
    JsonField spec = describes || object.kind.empty() ? JsonField() : object.fields()["spec"];
    const auto of_spark = isSparkApplication(object) ? sparkPodsOf(object) : std::string();
    if (!of_spark) return of_spark.error();
    if (!of_spark->empty()) spec = JsonField(*of_spark);
    auto templates = findPodTemplates(spec);
    const std::size_t before = workloads_.size();
    base::Status status = templates ? base::Status() : templates.error();
    std::vector<std::string> parts;
    const PodOwner of_all = ownerOf(object);
    for (std::size_t i = 0; status.ok() && i < templates->size(); ++i) {
      PodTemplate& from = (*templates)[i];
      if (from.path == "spec.template") scale(object, running, from);
      PodOwner owner = of_all;
      if (templates->size() > 1) owner.pod_prefix += fmt::format("-{}", i);
      status = take(controllerPods(owner, from, options_));
      if (status.ok())
        parts.push_back(fmt::format("{} of {}", workloads_.back().pods.size(), from.path));
    }
    if (status.code() == base::Code::kResourceExhausted) return status;
    if (!status.ok()) {
      workloads_.resize(before);
      unreadable_ = fmt::format("; {}: {}", object.place(), status.message());
    }
    if (workloads_.size() == before) {
      left_out_[object.kind].push_back(object.kind.empty() ? object.file : object.name);
    } else {
      note(
          fmt::format("{} is assumed to have these pods: {}; its controller may add pods, "
                      "containers and rules",
                      object.title(), firstFewNames(parts)));
      readGang(object, *templates);
    }
    return {};
  }

  PodOwner ownerOf(const ManifestObject& object) {
    const std::string_view version =
        object.isBuiltInWorkload() ? object.servedVersion() : object.api_version;
    PodOwner owner{std::string(version), object.kind, object.ns,
                   object.name,          object.name, fmt::format("new/{}", workloads_.size())};
    const bool shared = namesakes_[object.ns + "/" + object.name] > 1;
    if (object.generated_name) {
      owner.name += shared ? fmt::format("new{}", workloads_.size()) : "new";
      owner.pod_prefix = owner.name;
    } else if (shared && object.kind != "StatefulSet") {
      owner.pod_prefix += "-" + base::lowerCase(object.kind);
    }
    return owner;
  }

  // Without spec.replicas, kubectl apply keeps the current count. Autoscalers do not raise a 0.
  void scale(const ManifestObject& object, std::size_t running, PodTemplate& from) {
    if (!from.parent["replicas"].given()) from.count = std::max(from.count, running);
    if (const auto rollout = rollouts_.find(object.title()); rollout != rollouts_.end()) {
      from.count += rollout->second;
      note(fmt::format("{} is simulated with the {} replicas of its Rollout", object.title(),
                       rollout->second));
    }
    const auto least = least_.find(object.title());
    if (least == least_.end() || from.count == 0 || least->second <= from.count) return;
    from.count = least->second;
    note(fmt::format("{} is simulated with {} replicas, the minimum of its autoscaler",
                     object.title(), from.count));
  }

  void replace(std::vector<kubeapi::PodPtr> running, Workload& workload) {
    if (running.empty() || !workload.refusal.empty()) return;
    replacing_.push_back(workload.name);
    const auto containers = [](const kubeapi::PodPtr& pod) {
      return pod->spec.containers.size() + pod->spec.init_containers.size();
    };
    if (!workload.pods.empty() && containers(running.front()) > containers(workload.pods.front()))
      note(workload.name +
           " runs with more containers than the manifest has; containers that a "
           "webhook adds do not count");
    workload.replaced = std::move(running);
  }

  void noteClaims() {
    simulation::VolumeController volumes(cluster_, all_classes_);
    for (const Workload& workload : workloads_) {
      for (const auto* claims : {&workload.shared_claims, &workload.claims, &workload.ephemeral}) {
        for (const auto& claim : *claims) {
          if (cluster_.find<kubeapi::PersistentVolumeClaim>(claim->meta.ns, claim->meta.name) !=
              nullptr)
            continue;
          if (const std::string text = volumes.create(claim).note; !text.empty()) note(text);
        }
      }
    }
  }

  [[nodiscard]] std::string leftOut() const {
    std::vector<std::string> parts;
    for (const auto& [kind, names] : left_out_) {
      if (kind.empty()) {
        parts.push_back(fmt::format("objects without a kind ({})", names.front()));
      } else {
        parts.push_back(names.size() == 1 ? std::string(base::trimmed(kind + " " + names.front()))
                                          : fmt::format("{} ({} objects)", kind, names.size()));
      }
    }
    return base::oneLine(fmt::format("left out, with any pods that their controllers create: {}{}",
                                     fmt::join(parts, ", "), unreadable_),
                         kLongestManifestNote);
  }

  [[nodiscard]] std::string idleHooks() const {
    return "left out, as Helm does not create them during an install or upgrade: " +
           firstFewNames(idle_hooks_);
  }

  [[nodiscard]] std::vector<std::string> allNotes() const {
    std::vector<std::string> notes;
    if (!left_out_.empty()) notes.push_back(leftOut());
    if (!idle_hooks_.empty()) notes.push_back(idleHooks());
    if (!replacing_.empty())
      notes.push_back(
          "the new pods replace those that run already, without the extra pods of a "
          "rolling update: " +
          firstFewNames(replacing_));
    if (!without_requests_.empty())
      notes.push_back("pods without requests fit on nodes of any size: " +
                      firstFewNames(without_requests_));
    notes.insert(notes.end(), notes_.begin(), notes_.end());
    if (const std::size_t all = notes.size(); all > kMaxManifestNotes) {
      notes.resize(kMaxManifestNotes);
      notes.push_back(
          fmt::format("{} more notes; ask about fewer files to see them", all - kMaxManifestNotes));
    }
    for (std::string& each : notes) each = base::oneLine(each, kLongestManifestNote);
    return notes;
  }

  ManifestOptions options_;
  snapshot::ClusterObjects cluster_;  // includes the objects that readSetting() added
  RunningPods running_;
  bool all_classes_;
  std::vector<std::string> idle_hooks_;
  Workload shared_;                               // what belongs to no single workload
  std::map<std::string, std::size_t> namesakes_;  // counts possible workloads by ns/name
  std::map<std::string, std::size_t> least_;      // minimum replicas, by the autoscaled workload
  std::map<std::string, std::size_t>
      rollouts_;                  // replicas, by the title of a Rollout's workloadRef
  std::set<std::string> titles_;  // the title() of each built-in workload
  std::vector<Workload> workloads_;

  std::vector<std::string> notes_;
  std::set<std::string> noted_;
  std::map<std::string, std::vector<std::string>> left_out_;  // names by kind
  std::string unreadable_;  // the last error from reading a custom resource
  std::vector<std::string> replacing_;
  std::vector<std::string> without_requests_;
};

}  // namespace

base::Result<Manifest> readManifest(TextWindow& text, const std::string& name,
                                    const ManifestOptions& options) {
  std::vector<ManifestObject> objects;
  const base::Status read = eachObject(text, name, [&](const ObjectText& object) {
    objects.emplace_back(object, name, options.ns);
  });
  if (!read.ok()) return base::fail(read);
  return ManifestApplier(options).apply(objects, name, {});
}

base::Result<Manifest> readManifestFiles(const std::vector<std::string>& paths,
                                         const ManifestOptions& options) {
  std::vector<std::string> notes;
  const auto objects = readManifestObjects(paths, options.recursive, options.ns, notes);
  if (!objects) return base::fail(objects.error());
  std::string name = paths.size() == 1 ? paths.front() : "the manifest";
  if (name == "-") name = "standard input";
  return ManifestApplier(options).apply(*objects, name, notes);
}

}  // namespace stowage::input
