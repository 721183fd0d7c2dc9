// Finds nodes that are unavailable, overcommitted, shared by schedulers or near their pod limit.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "check/rules.h"
#include "conventions/autopilot.h"
#include "conventions/opt_in.h"
#include "conventions/pod_marks.h"
#include "explain/cluster_facts.h"
#include "explain/object_text.h"
#include "input/missing_input.h"
#include "scheduling/cache/pod_marks.h"
#include "shell/command.h"

namespace stowage::check {

namespace {

// GKE's scheduler name is a profile of the default scheduler. Profiles of one program know each
// other's pods, so they count as one scheduler.
base::Symbol programOfScheduler(const kubeapi::Pod& pod) {
  return isDefaultScheduler(pod.spec.scheduler_name.view()) ? base::Symbol("default-scheduler")
                                                            : pod.spec.scheduler_name;
}

// Routing leaves system pods with kube-scheduler on purpose, so they are no reason to split nodes.
bool isUnroutedSystemPod(const kubeapi::Pod& pod) {
  const kubeapi::Labels unlabelled;
  return isDefaultScheduler(pod.spec.scheduler_name.view()) &&
         !conventions::podOptsIn(conventions::routingLabel(), pod, &unlabelled, true);
}

// DaemonSet pods and static pods run on every node, so they are no sign that schedulers share it.
void checkSharedNodes(const explain::ClusterFacts& facts, std::vector<CheckFinding>& out) {
  std::vector<std::string> shared;
  std::set<std::string> names;
  for (const explain::NodeFacts& node : facts.nodes()) {
    std::set<std::string> here;
    for (const kubeapi::PodPtr& pod : node.pods) {
      if (!conventions::isDaemon(*pod) && !isUnroutedSystemPod(*pod))
        here.insert(programOfScheduler(*pod).str());
    }
    if (here.size() < 2) continue;
    shared.push_back(node.node->meta.name.str());
    names.insert(here.begin(), here.end());
  }
  if (shared.empty()) return;
  out.push_back(
      {Severity::kNote, "shared-nodes",
       fmt::format("{} {} pods of several schedulers ({}): {}",
                   explain::counted(shared.size(), "node"), shared.size() == 1 ? "has" : "have",
                   fmt::join(names, ", "), input::firstFewNames(shared)),
       "Stowage lets other schedulers go first, so this usually needs no action. If kubelets "
       "reject pods for lack of capacity, see docs/guides/two-schedulers.md"});
}

// DaemonSets are ignored, because they mostly claim devices for monitoring, or devices that nobody
// else uses.
void checkSharedDevices(const explain::ClusterFacts& facts, std::vector<CheckFinding>& out) {
  std::vector<std::string> shared;
  for (const explain::NodeFacts& node : facts.nodes()) {
    std::set<base::Symbol> here;
    for (const kubeapi::PodPtr& pod : node.pods) {
      if (!conventions::isDaemon(*pod) && scheduling::hasResourceClaims(*pod))
        here.insert(programOfScheduler(*pod));
    }
    if (here.size() > 1) shared.push_back(node.node->meta.name.str());
  }
  if (shared.empty()) return;
  out.push_back(
      {Severity::kNote, "shared-devices",
       "pods of several schedulers have resource claims on " + input::firstFewNames(shared),
       "two schedulers can allocate a device twice; give all pods that claim a driver's "
       "devices on a node the same scheduler"});
}

// A node without the condition Ready, as in a hand-written file, counts as ready.
bool reportsNotReady(const kubeapi::Node& node) {
  const kubeapi::Condition* ready = kubeapi::findCondition(node.conditions, "Ready");
  return ready != nullptr && ready->status != "True";
}

bool isKeptForControlPlane(const kubeapi::Node& node) {
  static const std::set<std::string_view> kRoles = {
      "node-role.kubernetes.io/control-plane", "node-role.kubernetes.io/controlplane",
      "node-role.kubernetes.io/master", "node-role.kubernetes.io/etcd"};
  return std::any_of(node.taints.begin(), node.taints.end(), [](const kubeapi::Taint& taint) {
    return kRoles.contains(taint.key.view()) &&
           taint.effect != kubeapi::TaintEffect::kPreferNoSchedule;
  });
}

// Some nodes are unavailable during every upgrade, so this is an error only if no node is left for
// new pods.
void checkUnavailable(const explain::ClusterFacts& facts, std::vector<CheckFinding>& out) {
  std::vector<std::string> not_ready;
  std::vector<std::string> cordoned;
  bool any_left = false;
  for (const explain::NodeFacts& each : facts.nodes()) {
    const kubeapi::Node& node = *each.node;
    if (reportsNotReady(node)) {
      not_ready.push_back(node.meta.name.str());
    } else if (node.unschedulable) {
      cordoned.push_back(node.meta.name.str());
    } else if (!isKeptForControlPlane(node)) {
      any_left = true;
    }
  }
  const auto text = [&](const std::vector<std::string>& names, const char* state) {
    return fmt::format(
        "{} of {} {} {}{}: {}", names.size(), explain::counted(facts.nodes().size(), "node"),
        names.size() == 1 ? "is" : "are", state,
        any_left ? "" : ", and no node is left for new pods", input::firstFewNames(names));
  };
  if (!not_ready.empty())
    out.push_back(
        {any_left ? Severity::kNote : Severity::kWrong, "nodes-not-ready",
         text(not_ready, "not ready"),
         "read the conditions: " + shell::kubectl("describe node").arg(not_ready.front()).text()});
  if (!cordoned.empty() && !any_left)
    out.push_back(
        {Severity::kWrong, "nodes-cordoned", text(cordoned, "cordoned"),
         "if its maintenance is over: " + shell::kubectl("uncordon").arg(cordoned.front()).text()});
}

void checkOvercommitted(const explain::ClusterFacts& facts, std::vector<CheckFinding>& out) {
  for (const explain::NodeFacts& node : facts.nodes()) {
    for (std::size_t i = 0; i < node.allocatable.size(); ++i) {
      const auto& [resource, allocatable] = node.allocatable[i];
      const std::int64_t requested = node.requested[i].second;
      if (requested <= allocatable) continue;
      out.push_back(
          {Severity::kWrong, "overfull-node",
           fmt::format("the pods on {} request {} {}, and it has {}", node.node->meta.name.view(),
                       explain::amountText(resource, requested), resource.view(),
                       explain::amountText(resource, allocatable)),
           "delete one of its pods, so that it is placed again"});
    }
  }
}

// Finds nodes whose pod limit will leave cpu and memory unused. The limit often comes from the
// number of addresses that the network plugin has for a node.
void checkPodLimits(const explain::ClusterFacts& facts, std::vector<CheckFinding>& out) {
  // With less of the limit in use, there are too few pods to predict the size of the next ones.
  constexpr std::int64_t kMinPodPercent = 50;
  // A higher limit helps if at most this much of the cpu and memory is requested at the limit.
  constexpr std::int64_t kMaxRequestedPercent = 60;
  const auto usedPercent = [](const explain::NodeFacts& node, std::string_view resource) {
    for (std::size_t i = 0; i < node.allocatable.size(); ++i) {
      const auto& [name, allocatable] = node.allocatable[i];
      if (name.view() == resource && allocatable > 0)
        return static_cast<std::int64_t>(100.0 * static_cast<double>(node.requested[i].second) /
                                         static_cast<double>(allocatable));
    }
    return std::int64_t{0};
  };
  std::vector<std::string> full;
  for (const explain::NodeFacts& node : facts.nodes()) {
    // The users of GKE Autopilot cannot change the limit, and do not pay for unused capacity.
    if (conventions::isOfAutopilot(*node.node)) continue;
    const std::int64_t pods = usedPercent(node, "pods");
    const std::int64_t requested = std::max(usedPercent(node, "cpu"), usedPercent(node, "memory"));
    if (pods >= kMinPodPercent && requested <= pods * kMaxRequestedPercent / 100)
      full.push_back(node.node->meta.name.str());
  }
  if (full.empty()) return;
  out.push_back({Severity::kNote, "pod-places",
                 fmt::format("{} will reach the pod limit before running out of cpu or memory: {}",
                             explain::counted(full.size(), "node"), input::firstFewNames(full)),
                 "raise the kubelet's maxPods and the addresses per node, or use smaller nodes"});
}

}  // namespace

void checkNodes(const snapshot::Snapshot& snapshot, std::vector<CheckFinding>& out) {
  const explain::ClusterFacts facts(snapshot.objects, snapshot.features);
  checkUnavailable(facts, out);
  checkOvercommitted(facts, out);
  checkSharedNodes(facts, out);
  checkSharedDevices(facts, out);
  checkPodLimits(facts, out);
}

}  // namespace stowage::check
