#include "explain/pod_selection.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <tuple>

#include "base/text.h"
#include "explain/cluster_facts.h"
#include "explain/object_text.h"
#include "explain/workload.h"
#include "kubeapi/label_syntax.h"
#include "kubeapi/owners.h"
#include "shell/command.h"

namespace stowage::explain {
namespace {

using kubeapi::PodPtr;

struct ResourceType {
  std::string_view kind;
  std::string_view short_name;
};
constexpr ResourceType kResourceTypes[] = {
    {"Pod", "po"},  {"Deployment", "deploy"}, {"StatefulSet", "sts"},  {"DaemonSet", "ds"},
    {"Job", "job"}, {"ReplicaSet", "rs"},     {"StatefulGroup", "sfg"}};
constexpr std::string_view kReferenceForms =
    "give NAME, NAMESPACE/NAME, or TYPE/NAME with the type pod, deploy, sts, ds, job, rs or sfg";

// Returns the kind for a word such as "deploy", or "" if it is unknown. As in kubectl, the case and
// an API group are ignored.
std::string_view kindOfType(std::string_view typed) {
  const std::string word = base::lowerCase(typed.substr(0, typed.find('.')));
  for (const ResourceType& type : kResourceTypes) {
    const std::string singular = base::lowerCase(type.kind);
    if (word == type.short_name || word == singular || word == singular + "s") return type.kind;
  }
  return {};
}

bool isReferredTo(const kubeapi::Pod& pod, const PodReference& reference) {
  if (reference.kind == "Pod") return pod.meta.name.view() == reference.name;
  const kubeapi::OwnerReference* owner = kubeapi::controllerOf(pod.meta);
  if (owner == nullptr) return false;
  if (owner->kind.view() == reference.kind) return owner->name.view() == reference.name;
  const auto workload = workloadOf(pod);
  return workload->kind == reference.kind && workload->name == reference.name;
}

// Returns a lower number for a pod that is more likely to need an explanation.
int urgencyOf(const kubeapi::Pod& pod) {
  if (isPending(pod)) return pod.spec.node_name.empty() ? 0 : 1;
  return kubeapi::isTerminal(pod) || pod.meta.deletion_time ? 3 : 2;
}

SelectedPod oneOfWorkload(const std::vector<PodPtr>& pods, const PodReference& reference) {
  const PodPtr& pod = *std::ranges::min_element(pods, {}, [](const PodPtr& each) {
    return std::tuple(urgencyOf(*each), each->meta.creation_time, each->meta.name.view());
  });
  const auto pending =
      std::ranges::count_if(pods, [](const PodPtr& each) { return isPending(*each); });
  return {pod, fmt::format("{} {} has {}, {} pending; this answer is about {}.", reference.kind,
                           reference.name, counted(pods.size(), "pod"),
                           pending == 0 ? "none" : std::to_string(pending), podName(*pod))};
}

std::string whyNoPod(const PodReference& reference, const std::string& ns,
                     const std::set<std::string>& others) {
  const std::string where = ns.empty() ? "these files" : "namespace " + ns;
  const bool is_pod = reference.kind == "Pod";
  const std::string message =
      fmt::format("there is no pod {}{} in {}", is_pod ? "" : "of " + reference.kind + " ",
                  reference.name, where);
  if (!others.empty())
    return fmt::format("{}; select one of these namespaces with -n: {}", message,
                       fmt::join(others, ", "));
  if (!is_pod)
    return fmt::format("{}; if it exists, its events say why: {}", message,
                       shell::kubectl("describe")
                           .arg(base::lowerCase(reference.kind))
                           .arg(reference.name)
                           .inNamespace(ns)
                           .text());
  // An unsupported type, as in "cronjob/backup", was parsed as a namespace, so list the valid
  // forms.
  return reference.ns.empty() ? message : fmt::format("{}; {}", message, kReferenceForms);
}

}  // namespace

base::Result<PodReference> parsePodReference(std::string_view text) {
  const auto wrong = [] { return base::fail(base::invalid(std::string(kReferenceForms))); };
  PodReference reference;
  std::size_t slash = text.rfind('/');
  reference.name = text.substr(slash + 1);
  if (!kubeapi::isDnsSubdomain(reference.name)) return wrong();
  if (slash == std::string_view::npos) return reference;
  text = text.substr(0, slash);
  slash = text.rfind('/');
  if (const std::string_view kind = kindOfType(text.substr(slash + 1)); !kind.empty()) {
    reference.kind = kind;
    reference.type = text.substr(slash + 1);
    if (slash == std::string_view::npos) return reference;
    text = text.substr(0, slash);
  }
  reference.ns = text;
  if (!kubeapi::isDnsSubdomain(text) || text.find('.') != std::string_view::npos) return wrong();
  return reference;
}

base::Result<SelectedPod> selectPod(const std::vector<PodPtr>& pods, const PodReference& reference,
                                    const std::string& ns) {
  std::vector<PodPtr> found;
  std::set<std::string> namespaces;
  // "jobs/a" can also mean the pod "a" in a namespace called "jobs". That pod is the fallback.
  PodPtr fallback;
  for (const PodPtr& pod : pods) {
    if (reference.ns.empty() && pod->meta.ns.view() == reference.type &&
        pod->meta.name.view() == reference.name)
      fallback = pod;
    if (!isReferredTo(*pod, reference)) continue;
    found.push_back(pod);
    namespaces.insert(pod->meta.ns.str());
  }
  std::string in = reference.ns.empty() ? ns : reference.ns;
  if (in.empty() && !namespaces.empty())
    in = namespaces.size() == 1 ? *namespaces.begin() : "default";
  std::erase_if(found, [&](const PodPtr& pod) { return pod->meta.ns.view() != in; });
  if (found.empty() && fallback != nullptr) return SelectedPod{fallback, {}};
  if (found.empty()) return base::fail(base::Code::kNotFound, whyNoPod(reference, in, namespaces));
  return reference.kind == "Pod" ? SelectedPod{found.front(), {}} : oneOfWorkload(found, reference);
}

bool isPending(const kubeapi::Pod& pod) {
  return !kubeapi::isTerminal(pod) && !pod.meta.deletion_time &&
         (pod.spec.node_name.empty() || pod.status.phase.view() == "Pending");
}

}  // namespace stowage::explain
