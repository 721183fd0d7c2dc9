#include "input/manifests/admission.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "kubeapi/decode.h"
#include "kubeapi/resources.h"

namespace stowage::input {
namespace {

// The version that turned on the API server's gate PodLevelResourcesFixDefaulting.
constexpr int kFixedDefaultingMinor = 37;
constexpr std::int64_t kDefaultTolerationSeconds = 300;

void setPodDefaults(kubeapi::PodSpec& spec) {
  if (spec.scheduler_name.empty()) spec.scheduler_name = "default-scheduler";
  for (auto* containers : {&spec.containers, &spec.init_containers}) {
    for (kubeapi::Container& container : *containers) {
      addMissing(container.requests, container.limits);
      for (kubeapi::ContainerPort& port : container.ports) {
        if (spec.host_network && port.host_port == 0) port.host_port = port.container_port;
      }
    }
  }
  for (const char* key : {"node.kubernetes.io/not-ready", "node.kubernetes.io/unreachable"}) {
    const bool has_own = std::ranges::any_of(spec.tolerations, [&](const auto& each) {
      return (each.key.empty() || each.key.view() == key) &&
             (each.effect == kubeapi::TaintEffect::kNone ||
              each.effect == kubeapi::TaintEffect::kNoExecute);
    });
    if (has_own) continue;
    spec.tolerations.push_back({key,
                                kubeapi::TolerationOperator::kExists,
                                {},
                                kubeapi::TaintEffect::kNoExecute,
                                kDefaultTolerationSeconds});
  }
}

// Defaults missing pod-level requests to the containers' total, or else to the pod-level limit. For
// huge pages, the limit takes precedence.
void setPodLevelRequests(kubeapi::PodSpec& spec, const kubeapi::ResourceList& limits) {
  const auto huge = [](const auto& each) { return each.first.view().starts_with("hugepages-"); };
  kubeapi::ResourceList sum = sumOfContainers(spec, &kubeapi::Container::requests);
  std::erase_if(sum, [&](const auto& each) {
    if (huge(each)) return kubeapi::findResource(limits, each.first) != nullptr;
    return each.first.view() != "cpu" && each.first.view() != "memory";
  });
  if (!spec.pod_requests) spec.pod_requests.emplace();
  addMissing(*spec.pod_requests, sum);
  addMissing(*spec.pod_requests, limits);
}

// Describes the first amount in `lower` that exceeds its bound in `upper`, or returns "".
std::string firstExcess(const kubeapi::ResourceList& lower, const kubeapi::ResourceList& upper,
                        std::string_view whose, std::string_view bound) {
  for (const auto& [name, amount] : lower) {
    const kubeapi::Quantity* most = kubeapi::findResource(upper, name);
    if (most == nullptr || amount <= *most) continue;
    return fmt::format("the {} request of {} is {}, which is above {} of {}", name.view(), whose,
                       amount.toString(), bound, most->toString());
  }
  return {};
}

// Returns why the pod's resources are invalid, or "". The check is needed because defaults can make
// a pod invalid, and because a misspelt resource would otherwise be ignored.
std::string invalidResources(const kubeapi::PodSpec& spec, const kubeapi::ResourceList& limits) {
  for (const auto* containers : {&spec.containers, &spec.init_containers}) {
    for (const kubeapi::Container& container : *containers) {
      const std::string whose = "container " + container.name.str();
      for (const auto& [name, amount] : container.requests) {
        if (name.view().find('/') == std::string_view::npos &&
            !kubeapi::isCountedResource(name.view()))
          return fmt::format(
              "{} asks for {}, which is not a resource name; write cpu, memory or a name such as "
              "nvidia.com/gpu",
              whose, name.view());
      }
      std::string excess = firstExcess(container.requests, container.limits, whose, "its limit");
      if (!excess.empty()) return excess;
    }
  }
  if (!spec.pod_requests) return {};
  std::string excess = firstExcess(*spec.pod_requests, limits, "the pod", "its limit");
  if (!excess.empty()) return excess;
  return firstExcess(sumOfContainers(spec, &kubeapi::Container::requests), *spec.pod_requests,
                     "the containers", "the pod's request");
}

void refuseOnce(Admission::Verdict& verdict, std::string why) {
  if (verdict.refusal.empty()) verdict.refusal = std::move(why);
}

}  // namespace

Admission::Admission(const snapshot::Snapshot& snapshot)
    : limit_ranges_first_(snapshot.features.minor >= kFixedDefaultingMinor) {
  for (const snapshot::AdmissionObject& each : snapshot.admission) {
    add(each.kind, JsonField(each.json), "default");
    complete_kinds_.insert(each.kind);
  }
  for (const kubeapi::NodePtr& node : snapshot.objects.all<kubeapi::Node>()) {
    for (const kubeapi::Taint& taint : node->taints) {
      if (taint.effect == kubeapi::TaintEffect::kNoSchedule &&
          kubeapi::isExtendedResource(taint.key.view()))
        resource_taints_.emplace(taint.key, taint);
    }
    // The API does not show which admission plugins are enabled. EKS and GKE enable
    // ExtendedResourceToleration, so recognise them by their node labels.
    for (const auto& [key, value] : node->meta.labels) {
      if (key.view().starts_with("eks.amazonaws.com/") ||
          key.view().starts_with("cloud.google.com/gke-"))
        tolerates_resources_ = true;
    }
  }
}

bool Admission::add(std::string_view kind, const JsonField& object, const std::string& default_ns) {
  if (std::ranges::none_of(snapshot::kAdmissionResources,
                           [&](const auto& each) { return kind == each.kind; }))
    return false;
  const std::string name = object["metadata"]["name"].text();
  std::string ns = object["metadata"]["namespace"].text();
  if (ns.empty()) ns = default_ns;
  if (kind == "PriorityClass") {
    priorities_[name] = {static_cast<std::int32_t>(object["value"].integer().value_or(0)),
                         object["preemptionPolicy"].text() == "Never",
                         object["globalDefault"].isTrue()};
  } else if (kind == "RuntimeClass") {
    const JsonField scheduling = object["scheduling"];
    const auto added = kubeapi::Decoder<kubeapi::Pod>().object(fmt::format(
        R"({{"metadata":{{"name":"x"}},"spec":{{"overhead":{},"nodeSelector":{},"tolerations":{}}}}})",
        object["overhead"]["podFixed"].json(), scheduling["nodeSelector"].json(),
        scheduling["tolerations"].json()));
    if (added) runtimes_[name] = *added;
  } else if (kind == "LimitRange") {
    namespaces_[ns].limit_ranges.insert_or_assign(name, LimitRange(object));
  } else {
    namespaces_[ns].quotas.insert(name);
  }
  return true;
}

const Admission::Namespace& Admission::namespaceOf(const kubeapi::ObjectMeta& meta) const {
  static const Namespace kEmpty;
  const auto found = namespaces_.find(meta.ns.str());
  return found == namespaces_.end() ? kEmpty : found->second;
}

Admission::Verdict Admission::admit(kubeapi::Pod& pod, const JsonField& spec) const {
  Verdict verdict;
  setPodDefaults(pod.spec);
  setResources(pod, spec, verdict);
  setPriority(pod.spec, spec, verdict);
  tolerateResources(pod.spec, verdict);
  setRuntime(pod.spec, spec, verdict);
  for (const std::string& quota : namespaceOf(pod.meta).quotas) {
    verdict.notes.push_back(fmt::format(
        "ResourceQuota {}/{} may refuse pods that fit; the simulation does not apply it",
        pod.meta.ns.view(), quota));
  }
  return verdict;
}

void Admission::setResources(kubeapi::Pod& pod, const JsonField& spec, Verdict& verdict) const {
  const kubeapi::ResourceList limits = spec["resources"]["limits"].resources();
  const auto& ranges = namespaceOf(pod.meta).limit_ranges;
  if (!limit_ranges_first_ && !limits.empty()) setPodLevelRequests(pod.spec, limits);
  for (const auto& [name, range] : ranges) {
    if (!range.setDefaults(pod.spec)) continue;
    verdict.notes.push_back(fmt::format("containers get the default requests of LimitRange {}/{}",
                                        pod.meta.ns.view(), name));
  }
  const bool has_requests = pod.spec.pod_requests && !pod.spec.pod_requests->empty();
  // Older API servers apply these defaults a second time, when they read the stored pod.
  if (!limits.empty() || (limit_ranges_first_ && has_requests))
    setPodLevelRequests(pod.spec, limits);
  for (const auto& [name, range] : ranges) {
    if (const std::string why = range.violation(pod.spec, limits); !why.empty())
      refuseOnce(verdict, fmt::format("LimitRange {}: {}", name, why));
  }
  refuseOnce(verdict, invalidResources(pod.spec, limits));
}

std::string Admission::refusalOf(const kubeapi::PersistentVolumeClaim& claim) const {
  for (const auto& [name, range] : namespaceOf(claim.meta).limit_ranges) {
    if (const std::string why = range.violation(claim); !why.empty())
      return fmt::format("LimitRange {}: {}", name, why);
  }
  return {};
}

void Admission::setPriority(kubeapi::PodSpec& pod, const JsonField& spec, Verdict& verdict) const {
  if (spec["priority"].given()) return;
  const std::string name = spec["priorityClassName"].text();
  const auto take = [&](const Priority& priority) {
    pod.priority = priority.value;
    if (priority.preempt_never) pod.preempt_never = true;
  };
  if (name.empty()) {
    const Priority* lowest = nullptr;
    for (const auto& [each, priority] : priorities_) {
      if (!priority.is_default || (lowest != nullptr && priority.value >= lowest->value)) continue;
      lowest = &priority;
      pod.priority_class = each;
    }
    if (lowest != nullptr) take(*lowest);
  } else if (name == "system-cluster-critical") {
    pod.priority = 2'000'000'000;
  } else if (name == "system-node-critical") {
    pod.priority = 2'000'001'000;
  } else if (const auto found = priorities_.find(name); found != priorities_.end()) {
    take(found->second);
  } else if (complete_kinds_.contains("PriorityClass")) {
    refuseOnce(verdict, fmt::format("there is no PriorityClass {}", name));
  } else {
    verdict.notes.push_back(
        fmt::format("PriorityClass {} is not known, so its pods count with priority 0", name));
  }
}

void Admission::setRuntime(kubeapi::PodSpec& pod, const JsonField& spec, Verdict& verdict) const {
  const std::string name = spec["runtimeClassName"].text();
  if (name.empty()) return;
  const auto found = runtimes_.find(name);
  if (found == runtimes_.end()) {
    if (complete_kinds_.contains("RuntimeClass"))
      return refuseOnce(verdict, fmt::format("there is no RuntimeClass {}", name));
    verdict.notes.push_back(fmt::format(
        "RuntimeClass {} is not known, so its pods count without overhead and node selector",
        name));
    return;
  }
  const kubeapi::PodSpec& added = found->second->spec;
  pod.overhead = added.overhead;
  for (const auto& [key, value] : added.node_selector) {
    if (const Symbol* own = pod.node_selector.find(key); own != nullptr && *own != value) {
      refuseOnce(verdict, fmt::format("RuntimeClass {} selects nodes with {}={}, the pod with {}",
                                      name, key.view(), value.view(), own->view()));
    }
    pod.node_selector.set(key, value);
  }
  pod.tolerations.insert(pod.tolerations.end(), added.tolerations.begin(), added.tolerations.end());
}

void Admission::tolerateResources(kubeapi::PodSpec& pod, Verdict& verdict) const {
  if (resource_taints_.empty()) return;
  for (const auto& [name, amount] : sumOfContainers(pod, &kubeapi::Container::requests)) {
    const auto taint = resource_taints_.find(name);
    if (taint == resource_taints_.end() || kubeapi::tolerates(pod.tolerations, taint->second))
      continue;
    if (!tolerates_resources_) {
      verdict.notes.push_back(fmt::format(
          "pods request {} and do not tolerate the taint of that name; add the toleration, unless "
          "the API server has the admission plugin ExtendedResourceToleration",
          name.view()));
      continue;
    }
    pod.tolerations.push_back({name,
                               kubeapi::TolerationOperator::kExists,
                               {},
                               kubeapi::TaintEffect::kNoSchedule,
                               std::nullopt});
    verdict.notes.push_back(fmt::format(
        "pods that request {} get a toleration for the taint of that name, as on EKS and GKE",
        name.view()));
  }
}

void mergeLabelKeys(kubeapi::Pod& pod) {
  using kubeapi::SelectorOperator;
  const auto merge = [&](auto& rule, const std::vector<Symbol>& keys, SelectorOperator op) {
    for (const Symbol& key : keys) {
      const Symbol* value = pod.meta.labels.find(key);
      if (value != nullptr && rule.label_selector)
        rule.label_selector->requirements.push_back({key, op, {*value}});
    }
  };
  const auto merge_term = [&](kubeapi::PodAffinityTerm& term) {
    merge(term, term.match_label_keys, SelectorOperator::kIn);
    merge(term, term.mismatch_label_keys, SelectorOperator::kNotIn);
  };
  for (auto* rules : {&pod.spec.affinity.pod_affinity, &pod.spec.affinity.pod_anti_affinity}) {
    for (auto& term : rules->required) merge_term(term);
    for (auto& weighted : rules->preferred) merge_term(weighted.term);
  }
  for (auto& constraint : pod.spec.spread)
    merge(constraint, constraint.match_label_keys, SelectorOperator::kIn);
}

}  // namespace stowage::input
