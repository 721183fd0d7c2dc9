// Collisions between Stowage and other schedulers: those that have happened, and those that a
// preemption would cause (docs/guides/two-schedulers.md).
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <nlohmann/json.hpp>
#include <set>

#include "check/rules.h"
#include "conventions/followed_pods.h"
#include "conventions/pod_marks.h"
#include "conventions/scheduler_names.h"
#include "explain/object_text.h"
#include "explain/other_schedulers.h"
#include "explain/workload.h"
#include "input/missing_input.h"
#include "kubeapi/node_rules.h"
#include "kubeapi/owners.h"
#include "scheduling/algorithm/condition_notes.h"
#include "scheduling/algorithm/gangs/gang_room.h"
#include "scheduling/plugins/default_preemption/default_preemption.h"
#include "shell/command.h"

namespace stowage::check {
namespace {

// Failed pods can stay for months, so only recent ones make the check fail.
constexpr base::Duration kRecentRejection = std::chrono::hours(1);
constexpr std::size_t kMaxWorkloadsWithCommands = 20;

bool isLive(const kubeapi::Pod& pod) {
  return !kubeapi::isTerminal(pod) && !pod.meta.deletion_time;
}

bool isPending(const kubeapi::Pod& pod) { return isLive(pod) && pod.spec.node_name.empty(); }

bool hasPausedPreemption(const kubeapi::Pod& pod) {
  const kubeapi::Condition* last = kubeapi::findCondition(pod.status.conditions, "PodScheduled");
  return pod.spec.node_name.empty() && last != nullptr &&
         (last->message.find(scheduling::kPreemptionPausedFor) != std::string::npos ||
          last->message.find(scheduling::kPlaceholdersSpared) != std::string::npos);
}

// Returns one pod of each workload of Stowage that may preempt others, with the highest priority
// first.
std::vector<kubeapi::PodPtr> possiblePreemptors(const snapshot::ClusterObjects& objects,
                                                const std::set<std::string_view>& ours) {
  std::vector<kubeapi::PodPtr> pods;
  std::set<base::Symbol> controllers;
  for (const kubeapi::PodPtr& pod : objects.all<kubeapi::Pod>()) {
    if (!ours.contains(pod->spec.scheduler_name.view()) || pod->spec.preempt_never ||
        !(isLive(*pod) || conventions::wasRejectedForCapacity(*pod)))
      continue;
    const kubeapi::OwnerReference* owner = kubeapi::controllerOf(pod->meta);
    if (owner == nullptr || controllers.insert(owner->uid).second) pods.push_back(pod);
  }
  std::ranges::stable_sort(pods, std::greater(),
                           [](const auto& pod) { return pod->spec.priority; });
  return pods;
}

bool mayBePreempted(const kubeapi::Pod& pod, const snapshot::ClusterObjects& objects,
                    const std::vector<kubeapi::PodPtr>& preemptors) {
  // A placeholder is meant to be preempted, so it counts even if Stowage has no pods yet.
  if (conventions::isPlaceholder(pod) && (pod.spec.priority < 0 || hasRequests(pod))) return true;
  const auto node = objects.find<kubeapi::Node>({}, pod.spec.node_name);
  for (const kubeapi::PodPtr& preemptor : preemptors) {
    if (node == nullptr || preemptor->spec.priority <= pod.spec.priority) break;
    if (scheduling::suits(*node, *preemptor)) return true;
  }
  return false;
}

// Returns whether the pod keeps capacity for routed pods, which routing it would give them. A
// scheduler other than kube-scheduler usually has its own nodes, and routing cannot change it.
bool keepsCapacityFrom(const std::vector<kubeapi::PodPtr>& routed, const kubeapi::Pod& pod,
                       const snapshot::ClusterObjects& objects) {
  if (!conventions::isPlaceholder(pod) || conventions::isDaemon(pod) ||
      !isDefaultScheduler(pod.spec.scheduler_name.view()) || !hasRequests(pod))
    return false;
  // Before the first pod is routed, any node may be meant for it.
  const auto node = objects.find<kubeapi::Node>({}, pod.spec.node_name);
  return node == nullptr || routed.empty() || std::ranges::any_of(routed, [&](const auto& each) {
           return kubeapi::mayRunOn(each->spec, *node);
         });
}

bool mayPreemptOtherSchedulers(const scheduling::Profile& profile) {
  const scheduling::PreemptionSettings settings = scheduling::preemptionOf(profile);
  return settings.enabled && !settings.spare_other_schedulers;
}

// The scheduler cannot place its own pods.
bool isPartOfStowage(const kubeapi::Pod& pod) {
  const base::Symbol* application = pod.meta.labels.find("app.kubernetes.io/part-of");
  return application != nullptr && application->view() == "stowage";
}

bool canBeRouted(const CheckInput& input, const kubeapi::Pod& pod) {
  kubeapi::Labels routed;
  routed.set("stowage.dev/schedule", "true");
  return input.routing && conventions::asksForRouting(pod, &routed) &&
         std::ranges::any_of(input.routing->policies, [&](const RoutingPolicy& policy) {
           return !policy.lacks_binding &&
                  std::ranges::count(policy.excluded, pod.meta.ns.view()) == 0;
         });
}

bool hasFreeCapacityFor(const explain::ClusterFacts& facts, const kubeapi::Pod& pod) {
  const scheduling::Amounts requests = scheduling::requestsOf(pod);
  return std::ranges::any_of(facts.nodes(), [&](const explain::NodeFacts& node) {
    scheduling::Amounts total(node.requested.begin(), node.requested.end());
    scheduling::add(total, requests);
    return scheduling::suits(*node.node, pod) &&
           std::ranges::all_of(requests, [&](const auto& each) {
             return total[each.first] <= node.allocatableOf(each.first);
           });
  });
}

// The commands that hand the workload of these pods to Stowage. Lines with # are comments.
std::vector<std::string> handOverCommands(const CheckInput& input,
                                          const explain::ClusterFacts& facts,
                                          const std::vector<kubeapi::PodPtr>& pods,
                                          std::string_view scheduler) {
  const kubeapi::Pod& pod = *pods.front();
  const std::string_view ns = pod.meta.ns.view();
  if (conventions::isDaemon(pod))
    return {"# Give the DaemonSets a PriorityClass above that of your workloads."};
  if (!conventions::isDefaultScheduler(pod.spec.scheduler_name.view()))
    return {fmt::format("# Give {} its own nodes, or set spareOtherSchedulers: true.",
                        pod.spec.scheduler_name.view())};
  if (canBeRouted(input, pod))
    return {shell::kubectl("label --overwrite namespace")
                .arg(ns)
                .arg("stowage.dev/schedule=true")
                .text()};
  const explain::Workload workload = *explain::workloadOf(pod);
  nlohmann::json patch;
  patch["spec"]["template"]["spec"]["schedulerName"] = scheduler;
  std::vector<std::string> commands;
  if (explain::rollsOutTemplateChanges(workload)) {
    commands.push_back(explain::patchCommand(pod, patch.dump()));
  } else if (workload.kind == "ReplicaSet") {
    commands.push_back(shell::kubectl("patch")
                           .arg("replicaset/" + workload.name)
                           .inNamespace(ns)
                           .flag("-p", patch.dump())
                           .text());
    commands.push_back(fmt::format(
        "# A ReplicaSet keeps its pods. This deletes those of {}, one at a time:", workload.name));
    for (const kubeapi::PodPtr& each : pods)
      commands.push_back(
          shell::kubectl("delete pod").arg(each->meta.name.view()).inNamespace(ns).text());
  } else {
    commands.push_back(fmt::format("# In the manifest of {} {}/{}, set schedulerName: {}",
                                   workload.kind, ns, workload.name, scheduler));
  }
  // The default maxUnavailable of 25 % is rounded down, so with fewer than four pods a rollout
  // needs capacity for an additional pod.
  if (workload.kind == "Deployment" && pods.size() < 4 && !hasFreeCapacityFor(facts, pod)) {
    commands.push_back(
        fmt::format("# No node has capacity for a new pod of {}. Unless it uses the strategy "
                    "Recreate, add a node or let it stop an old pod first:",
                    workload.name));
    commands.push_back(explain::patchCommand(
        pod, R"({"spec":{"strategy":{"rollingUpdate":{"maxUnavailable":1}}}})"));
  }
  return commands;
}

void addNewCommands(const std::vector<std::string>& commands, CheckFinding& finding) {
  for (const std::string& command : commands) {
    if (!command.empty() && std::ranges::count(finding.commands, command) == 0)
      finding.commands.push_back(command);
  }
}

}  // namespace

std::set<std::string_view> stowageNames(const CheckInput& input,
                                        const snapshot::Snapshot& snapshot) {
  std::set<std::string_view> names;
  for (const auto& profile : snapshot.profiles) names.insert(profile.scheduler_name);
  for (const InstalledProgram& program : input.programs)
    names.insert(program.profiles.begin(), program.profiles.end());
  if (names.empty()) names.insert("stowage-scheduler");
  return names;
}

bool isRouted(const CheckInput& input, const snapshot::ClusterObjects& objects,
              const kubeapi::Pod& pod) {
  const auto ns = objects.find<kubeapi::Namespace>({}, pod.meta.ns);
  const bool all_namespaces =
      input.routing && std::ranges::any_of(input.routing->policies, &RoutingPolicy::all_namespaces);
  return ns != nullptr && !conventions::isDaemon(pod) &&
         conventions::asksForRouting(pod, &ns->meta.labels, all_namespaces) &&
         (!input.routing || canBeRouted(input, pod));
}

void checkRejectedPods(const snapshot::Snapshot& snapshot, std::vector<CheckFinding>& out) {
  const explain::ClusterFacts facts(snapshot.objects, snapshot.features);
  std::vector<std::string> names;
  std::set<std::string_view> schedulers;
  std::vector<std::string> never_scheduled;
  bool has_recent_collision = false;
  bool lacks_creator = false;
  shell::Command describe_pod;
  for (const kubeapi::PodPtr& pod : snapshot.objects.all<kubeapi::Pod>()) {
    if (!conventions::wasRejectedForCapacity(*pod)) continue;
    if (names.empty())
      describe_pod = shell::kubectl("describe pod")
                         .arg(pod->meta.name.view())
                         .inNamespace(pod->meta.ns.view());
    (conventions::bypassedSchedulers(*pod) ? never_scheduled : names)
        .push_back(fmt::format("{} ({} on {})", explain::podName(*pod), pod->status.reason.view(),
                               pod->spec.node_name.view()));
    const kubeapi::PodPtr partner = explain::collisionPartnerOf(facts, *pod);
    if (partner == nullptr) continue;
    lacks_creator |= !pod->spec.created_with_node.has_value();
    schedulers.insert({pod->spec.scheduler_name.view(), partner->spec.scheduler_name.view()});
    const auto& time = pod->status.start_time ? pod->status.start_time : pod->meta.creation_time;
    has_recent_collision |= time > snapshot.taken - kRecentRejection;
  }
  if (!never_scheduled.empty()) {
    out.push_back(
        {Severity::kNote, "rejected-pods",
         fmt::format("kubelets have rejected {} whose creator set nodeName to a full node: {}",
                     explain::counted(never_scheduled.size(), "pod"),
                     input::firstFewNames(never_scheduled)),
         "no scheduler places such pods. If they follow another pod, see "
         "docs/guides/placement.md#pods-that-others-follow"});
  }
  if (names.empty()) return;
  out.push_back(
      {has_recent_collision ? Severity::kWrong : Severity::kNote, "rejected-pods",
       fmt::format("kubelets have rejected {} for lack of capacity: {}",
                   explain::counted(names.size(), "pod"), input::firstFewNames(names)),
       schedulers.empty()
           ? "read the kubelet's message: " + describe_pod.text()
           : fmt::format(
                 "{} probably gave away the same capacity. Give competing workloads the "
                 "same scheduler (docs/guides/two-schedulers.md), and delete the failed pods",
                 fmt::join(schedulers, " and "))});
  if (lacks_creator) out.back().next += fmt::format(". {}", explain::kUnknownCreator);
}

void checkStarvingPods(const CheckInput& input, const snapshot::Snapshot& snapshot,
                       std::vector<CheckFinding>& out) {
  std::vector<kubeapi::PodPtr> starving;
  for (const kubeapi::PodPtr& pod : snapshot.objects.all<kubeapi::Pod>()) {
    if (isPending(*pod) && !explain::schedulerThatTookCapacityOf(*pod).empty())
      starving.push_back(pod);
  }
  if (starving.empty()) return;
  std::ranges::stable_sort(starving, std::greater(),
                           [](const auto& pod) { return pod->spec.priority; });
  const kubeapi::Pod& first = *starving.front();
  const std::string_view other = explain::schedulerThatTookCapacityOf(first);
  std::map<std::string, std::vector<kubeapi::PodPtr>> backlog;
  bool is_inverted = false;
  for (const kubeapi::PodPtr& pod : snapshot.objects.all<kubeapi::Pod>()) {
    if (!isPending(*pod) || pod->spec.scheduler_name.view() != other) continue;
    is_inverted |= pod->spec.priority < first.spec.priority;
    if (const auto workload = explain::workloadOf(*pod); workload && !conventions::isDaemon(*pod))
      backlog[pod->meta.ns.str() + "/" + workload->name].push_back(pod);
  }
  std::vector<std::string> names;
  names.reserve(starving.size());
  for (const kubeapi::PodPtr& pod : starving) names.push_back(explain::podName(*pod));
  CheckFinding finding{
      is_inverted ? Severity::kWrong : Severity::kNote, "starving-pods",
      fmt::format("pods of {} take free capacity before {} of Stowage{}: {}", other,
                  explain::counted(names.size(), "pod"),
                  is_inverted ? ", even with a lower priority" : "", input::firstFewNames(names)),
      "priorities apply only within one scheduler. Add nodes, or give the competing workloads the "
      "same scheduler"};
  const explain::ClusterFacts facts(snapshot.objects, snapshot.features);
  for (const auto& [name, pods] : backlog) {
    if (finding.commands.size() >= kMaxWorkloadsWithCommands) break;
    addNewCommands(handOverCommands(input, facts, pods, first.spec.scheduler_name.view()), finding);
  }
  out.push_back(std::move(finding));
}

void checkPreemption(const CheckInput& input, const snapshot::Snapshot& snapshot,
                     std::vector<CheckFinding>& out) {
  const snapshot::ClusterObjects& objects = snapshot.objects;
  const std::set<std::string_view> ours = stowageNames(input, snapshot);
  const std::vector<kubeapi::PodPtr> preemptors = possiblePreemptors(objects, ours);
  std::vector<kubeapi::PodPtr> routed;
  std::ranges::copy_if(
      objects.all<kubeapi::Pod>(), std::back_inserter(routed), [&](const auto& pod) {
        return ours.contains(pod->spec.scheduler_name.view()) || isRouted(input, objects, *pod);
      });
  // The lowest priority comes first, because it is preempted first.
  std::map<std::pair<std::int32_t, std::string>, std::vector<kubeapi::PodPtr>> exposed;
  std::set<std::string_view> schedulers;
  bool is_paused = false;
  bool has_placeholder = false;
  for (const kubeapi::PodPtr& pod : objects.all<kubeapi::Pod>()) {
    is_paused |= hasPausedPreemption(*pod);
    const auto workload = explain::workloadOf(*pod);
    if (!workload || !isLive(*pod) || workload->kind == "Node" ||
        ours.contains(pod->spec.scheduler_name.view()) || isPartOfStowage(*pod) ||
        isRouted(input, objects, *pod) || !mayBePreempted(*pod, objects, preemptors))
      continue;
    exposed[{pod->spec.priority,
             fmt::format("{} {}/{}", workload->kind, pod->meta.ns.view(), workload->name)}]
        .push_back(pod);
    schedulers.insert(pod->spec.scheduler_name.view());
    has_placeholder = has_placeholder || keepsCapacityFrom(routed, *pod, objects);
  }
  if (exposed.empty()) return;
  const bool jobs_will_wait = has_placeholder && routesAnyNamespace(input, objects) &&
                              (snapshot.profiles.empty() ||
                               std::ranges::any_of(snapshot.profiles, mayPreemptOtherSchedulers));
  const std::string_view scheduler =
      preemptors.empty() ? *ours.begin() : preemptors.front()->spec.scheduler_name.view();
  CheckFinding finding{is_paused || jobs_will_wait ? Severity::kWrong : Severity::kNote,
                       "cross-scheduler-preemption", "",
                       fmt::format("once {} runs, let it schedule these workloads, too. Patching a "
                                   "workload restarts its pods",
                                   scheduler)};
  const explain::ClusterFacts facts(objects, snapshot.features);
  std::vector<std::string> names;
  for (const auto& [key, pods] : exposed) {
    names.push_back(key.second);
    if (names.size() > kMaxWorkloadsWithCommands) continue;
    addNewCommands(handOverCommands(input, facts, pods, scheduler), finding);
  }
  if (names.size() > kMaxWorkloadsWithCommands)
    finding.commands.emplace_back("# Then run the check again for the other workloads.");
  finding.text = fmt::format(
      "Stowage cannot reliably preempt {}, because {} gives the freed capacity to replacement "
      "pods: {}",
      explain::counted(names.size(), "workload"), fmt::join(schedulers, " or "),
      input::firstFewNames(names));
  if (jobs_will_wait)
    finding.text +=
        ". Routed jobs will not preempt these placeholders, and other pods that do can fail with "
        "OutOfcpu (docs/guides/two-schedulers.md#preemption)";
  out.push_back(std::move(finding));
}

}  // namespace stowage::check
