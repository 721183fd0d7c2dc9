#include "input/manifests/controller_pods.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <memory>
#include <utility>

#include "input/manifests/daemon_pods.h"
#include "kubeapi/decode.h"

namespace stowage::input {
namespace {

class PodController {
 public:
  PodController(const PodOwner& owner, const PodTemplate& from, const ManifestOptions& options)
      : owner_(owner), from_(from), options_(options) {
    workload_.name = fmt::format("{} {}/{}", owner.kind, owner.ns, owner.name);
  }

  base::Result<Workload> create() && {
    auto pod = admittedPod(from_.pod, owner_.ns, options_, workload_);
    if (!pod) return base::fail(pod.error());
    model_ = std::move(*pod);
    setOwner();
    if (base::Status read = readClaimTemplates(); !read.ok()) return base::fail(read);
    const base::Status status = is("DaemonSet") ? putOnEveryNode() : addReplicas();
    if (!status.ok()) return base::fail(status);
    return std::move(workload_);
  }

 private:
  [[nodiscard]] bool is(std::string_view kind) const { return owner_.kind == kind; }

  // Sets the owner reference and the labels that the controller gives every pod. Also adds the
  // controller object, because default topology spreading reads its selector.
  void setOwner() {
    kubeapi::Labels& labels = model_.meta.labels;
    kubeapi::OwnerReference& owner = model_.meta.owners.emplace_back(
        kubeapi::OwnerReference{owner_.api_version, owner_.kind, owner_.name, owner_.uid, true});
    const std::string hash = fmt::format("{:x}", std::hash<std::string_view>()(from_.pod.json()));
    if (is("Deployment") || is("Rollout")) {
      const Symbol key = is("Rollout") ? "rollouts-pod-template-hash" : "pod-template-hash";
      labels.set(key, hash);
      owner = {"apps/v1", "ReplicaSet", owner_.name + "-" + hash, owner_.uid, true};
      auto set = controller<kubeapi::ReplicaSet>(owner);
      if (set.selector)
        set.selector->requirements.push_back({key, kubeapi::SelectorOperator::kIn, {hash}});
      add(std::move(set));
    } else if (is("ReplicaSet")) {
      add(controller<kubeapi::ReplicaSet>(owner));
    } else if (is("ReplicationController")) {
      auto made = controller<kubeapi::ReplicationController>(owner);
      if (made.selector.empty()) made.selector = labels;
      add(std::move(made));
    } else if (is("StatefulSet")) {
      labels.set("controller-revision-hash", owner_.name + "-" + hash);
      add(controller<kubeapi::StatefulSet>(owner));
    } else if (is("DaemonSet")) {
      labels.set("controller-revision-hash", hash);
      labels.set("pod-template-generation", "1");
    } else if (is("Job") || is("CronJob")) {
      if (is("CronJob")) owner = {"batch/v1", "Job", owner_.name + "-next", owner_.uid, true};
      if (from_.parent["manualSelector"].isTrue()) return;
      for (const std::string prefix : {"", "batch.kubernetes.io/"}) {
        labels.set(prefix + "job-name", owner.name);
        labels.set(prefix + "controller-uid", owner.uid);
      }
    }
  }

  template <typename T>
  [[nodiscard]] T controller(const kubeapi::OwnerReference& owner) const {
    const auto read = kubeapi::Decoder<T>().object(
        fmt::format(R"({{"metadata":{{"name":"new"}},"spec":{{"selector":{}}}}})",
                    from_.parent["selector"].json()));
    T made = read ? **read : T();
    made.meta.ns = owner_.ns;
    made.meta.name = owner.name;
    made.meta.uid = owner.uid;
    return made;
  }

  template <typename T>
  void add(T object) {
    workload_.objects.emplace_back(
        kubeapi::ObjectChange<T>{nullptr, std::make_shared<const T>(std::move(object))});
  }

  // Adds a volume for each claim template at the start of the pod's volumes, and removes any volume
  // of the same name from the pod template.
  base::Status readClaimTemplates() {
    if (is("DaemonSet")) return {};
    std::vector<kubeapi::PodVolume> volumes;
    for (const JsonField& from : from_.parent["volumeClaimTemplates"].items()) {
      const Symbol name = from["metadata"]["name"].text();
      auto claim = admittedClaim(from, owner_.ns, options_, workload_);
      if (!claim) return claim.error().withPrefix("claim " + name.str());
      claims_.push_back(std::move(*claim));
      volumes.emplace_back().name = name;
      const auto hidden = [&](const auto& volume) { return volume.name == name; };
      std::erase_if(model_.spec.volumes, hidden);
      std::erase_if(model_.spec.local_volumes, hidden);
    }
    model_.spec.volumes.insert(model_.spec.volumes.begin(), volumes.begin(), volumes.end());
    return {};
  }

  base::Status addReplicas() {
    if (base::Status fits = checkLimits(from_.count, bytesOf(model_), options_); !fits.ok())
      return fits;
    const bool indexed = from_.parent["completionMode"].text() == "Indexed";
    const auto first = static_cast<std::size_t>(
        std::max<std::int64_t>(from_.parent["ordinals"]["start"].integer().value_or(0), 0));
    for (std::size_t i = first; i < first + from_.count; ++i) {
      kubeapi::Pod pod = model_;
      const std::string number = std::to_string(i);
      const std::string name = owner_.pod_prefix + "-" + number;
      if (indexed) pod.meta.labels.set("batch.kubernetes.io/job-completion-index", number);
      if (is("StatefulSet")) {
        pod.meta.labels.set("statefulset.kubernetes.io/pod-name", name);
        pod.meta.labels.set("apps.kubernetes.io/pod-index", number);
      }
      for (std::size_t claim = 0; claim < claims_.size(); ++claim) {
        kubeapi::PodVolume& volume = pod.spec.volumes[claim];
        volume.claim_name = volume.name.str() + "-" + name;
        workload_.claims.push_back(storedClaim(claims_[claim], volume.claim_name));
      }
      workload_.pods.push_back(storedPod(std::move(pod), name, owner_.uid + "/" + name));
    }
    return {};
  }

  base::Status putOnEveryNode() {
    workload_.per_node = true;
    if (options_.cluster == nullptr) return {};
    const kubeapi::PodPtr example = storedPod(model_, owner_.pod_prefix, owner_.uid);
    // The controller chooses the nodes by the template, without what admission adds.
    const auto plain = kubeapi::Decoder<kubeapi::Pod>().object(
        fmt::format(R"({{"metadata":{{"name":"new"}},"spec":{}}})", from_.pod["spec"].json()));
    if (!plain) return plain.error();
    const std::vector<Symbol> nodes = daemonNodes(**plain, *options_.cluster);
    if (base::Status fits = checkLimits(nodes.size(), bytesOf(model_), options_); !fits.ok())
      return fits;
    for (const Symbol& node : nodes) workload_.pods.push_back(daemonPod(*example, node));
    if (nodes.empty())
      workload_.notes.push_back(workload_.name +
                                " has no pods: no node's labels and taints suit it");
    return {};
  }

  const PodOwner& owner_;
  const PodTemplate& from_;
  const ManifestOptions& options_;
  kubeapi::Pod model_;
  std::vector<kubeapi::PersistentVolumeClaim> claims_;
  Workload workload_;
};

}  // namespace

base::Result<Workload> controllerPods(const PodOwner& owner, const PodTemplate& from,
                                      const ManifestOptions& options) {
  return PodController(owner, from, options).create();
}

}  // namespace stowage::input
