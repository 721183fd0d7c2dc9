#include "check/routing_risks.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "check/running_programs.h"
#include "config/scheduler_config.h"
#include "conventions/image_names.h"
#include "conventions/pod_marks.h"
#include "conventions/scheduler_names.h"
#include "input/manifests/json_field.h"
#include "kubeapi/resources.h"
#include "snapshot/pod_moves.h"

namespace stowage::check {
namespace {

bool interceptsNewPods(const input::JsonField& rule) {
  const auto has = [&](const char* field, const char* value) {
    return std::ranges::any_of(rule[field].items(), [&](const input::JsonField& each) {
      return each.text() == value || each.text() == "*" || each.text() == "*/*";
    });
  };
  return has("operations", "CREATE") && has("apiGroups", "") &&
         (has("resources", "pods") || has("resources", "pods/binding") ||
          has("resources", "pods/*"));
}

// A webhook counts whatever its selectors say, because another one's pods may need it.
std::map<std::string, std::string> startDependenciesOf(const CheckInput& input,
                                                       const snapshot::ClusterObjects& objects) {
  std::map<std::string, std::string> found;
  const auto add = [&](const auto& namespaces, const char* what) {
    for (const std::string& name : namespaces) found.emplace(name, what);
  };
  add(input.pod_webhook_namespaces, "an admission webhook");
  const std::set<std::string> registries = namespacesRunning(conventions::kRegistryImages, objects);
  add(registries, "an image registry");
  if (registries.empty()) return found;
  add(namespacesRunning(conventions::kIngressImages, objects), "the ingress of a registry");
  add(namespacesRunning(conventions::kStorageImages, objects), "the storage of a registry");
  return found;
}

std::set<std::string> namespacesWithThirdScheduler(const CheckInput& input,
                                                   const snapshot::ClusterObjects& objects) {
  std::set<std::string_view> own = {config::kDefaultSchedulerName};
  for (const InstalledProgram& program : input.programs)
    own.insert(program.profiles.begin(), program.profiles.end());
  std::set<std::string> namespaces;
  for (const kubeapi::PodPtr& pod : objects.all<kubeapi::Pod>()) {
    const std::string_view name = pod->spec.scheduler_name.view();
    if (!conventions::isDefaultScheduler(name) && !own.contains(name) &&
        !conventions::wasRouted(*pod))
      namespaces.insert(pod->meta.ns.str());
  }
  return namespaces;
}

std::string schedulerWebhookOf(const snapshot::ClusterObjects& objects) {
  if (podRunning(conventions::kHamiImage, objects) != nullptr)
    return "HAMi runs in this cluster, and its webhook ignores a routed pod that requests a whole "
           "GPU";
  if (podRunning(conventions::kLinstorExtenderImage, objects) != nullptr ||
      podRunning(conventions::kLinstorAdmissionImage, objects) != nullptr)
    return "LINSTOR's scheduler runs in this cluster, and its webhook ignores a routed pod with "
           "its volumes";
  return {};
}

// Returns an extended resource that the pod requests although its node has none, or an empty name.
// A node still lists the resource of a device plugin that has stopped.
base::Symbol resourceOfExtender(const kubeapi::Pod& pod, const snapshot::Snapshot& snapshot) {
  const auto node = snapshot.objects.find<kubeapi::Node>({}, pod.spec.node_name);
  if (node == nullptr || !pod.status.extended_resource_claim.empty()) return {};
  for (const auto& [name, amount] :
       kubeapi::podRequests(pod, kubeapi::RequestSource::kSpec, snapshot.features).amounts) {
    if (amount > 0 && kubeapi::isExtendedResource(name.view()) &&
        std::ranges::count(node->allocatable, name, [](const auto& each) { return each.first; }) ==
            0)
      return name;
  }
  return {};
}

template <typename IsLeftOut>
std::string extenderOf(const snapshot::Snapshot& snapshot, const IsLeftOut& is_left_out) {
  for (const kubeapi::PodPtr& pod : snapshot.objects.all<kubeapi::Pod>()) {
    if (kubeapi::isTerminal(*pod) || conventions::belongsToNode(*pod)) continue;
    const base::Symbol resource = resourceOfExtender(*pod, snapshot);
    const base::Symbol* label = pod->meta.labels.find(conventions::routingLabel());
    if (resource.empty() || !conventions::isDefaultScheduler(pod->spec.scheduler_name.view()) ||
        (label != nullptr && base::lowerCase(label->view()) == "false") ||
        is_left_out(pod->meta.ns.str()))
      continue;
    return fmt::format(
        "{} requests {}, which its node does not offer, so it seems to need an extender of "
        "kube-scheduler, and a routed pod would stay pending",
        snapshot::workloadNameOf(*pod), resource.view());
  }
  return {};
}

}  // namespace

std::string RoutingRisks::startText() const {
  std::vector<std::string> parts;
  parts.reserve(needed_at_start.size());
  for (const auto& [ns, what] : needed_at_start) parts.push_back(fmt::format("{} ({})", ns, what));
  return fmt::format("Stowage's own pods may be unable to start without them: {}",
                     fmt::join(parts, ", "));
}

std::vector<CheckFinding> RoutingRisks::notes(const char* check) const {
  std::vector<CheckFinding> findings;
  if (!with_third_scheduler.empty())
    findings.push_back({Severity::kNote, check,
                        fmt::format("pods use a third scheduler in these namespaces: {}",
                                    fmt::join(with_third_scheduler, ", ")),
                        "if a webhook sets their schedulerName, label the namespaces with "
                        "stowage.dev/schedule=false"});
  if (webhooks_unread)
    findings.push_back({Severity::kNote, check,
                        "the admission webhooks were not checked, because they could not be read",
                        "if one of them can refuse new pods, add its namespace to "
                        "scheduler.routing.excludedNamespaces"});
  return findings;
}

RoutingRisks routingRisksOf(const CheckInput& input, const snapshot::Snapshot& snapshot,
                            const std::function<bool(const kubeapi::Namespace&)>& is_routed) {
  const snapshot::ClusterObjects& objects = snapshot.objects;
  const auto is_left_out = [&](const std::string& name) {
    if (const auto ns = objects.find<kubeapi::Namespace>({}, name)) return !is_routed(*ns);
    // Files may lack the Namespace objects.
    kubeapi::Namespace unlabelled;
    unlabelled.meta.name = name;
    return !input.from_files || !is_routed(unlabelled);
  };
  RoutingRisks risks{startDependenciesOf(input, objects),
                     namespacesWithThirdScheduler(input, objects), schedulerWebhookOf(objects),
                     input.pod_webhooks_unread};
  if (risks.unroutable_pods.empty()) risks.unroutable_pods = extenderOf(snapshot, is_left_out);
  std::erase_if(risks.needed_at_start, [&](const auto& each) { return is_left_out(each.first); });
  std::erase_if(risks.with_third_scheduler, is_left_out);
  return risks;
}

std::vector<std::string> namespacesOfPodWebhooks(const std::string& configuration) {
  std::vector<std::string> namespaces;
  for (const input::JsonField& webhook : input::JsonField(configuration)["webhooks"].items()) {
    const std::string ns = webhook["clientConfig"]["service"]["namespace"].text();
    if (!ns.empty() && webhook["failurePolicy"].text() != "Ignore" &&
        std::ranges::any_of(webhook["rules"].items(), interceptsNewPods))
      namespaces.push_back(ns);
  }
  return namespaces;
}

}  // namespace stowage::check
