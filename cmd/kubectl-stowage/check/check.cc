#include "cmd/kubectl-stowage/check/check.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <nlohmann/json.hpp>
#include <set>

#include "base/one_line.h"
#include "cmd/kubectl-stowage/table.h"
#include "explain/cluster_facts.h"
#include "explain/object_text.h"
#include "explain/scheduler_traces.h"
#include "scheduling/cache/pod_marks.h"

namespace stowage::kubectl {

namespace {

constexpr std::size_t kNamed = 3;  // objects in one sentence

template <typename List, typename Name>
std::string someOf(const List& list, const Name& name) {
  std::vector<std::string> names;
  for (const auto& each : list) {
    if (names.size() == kNamed) break;
    names.push_back(name(each));
  }
  const std::size_t more = list.size() - names.size();
  std::string text = fmt::format("{}", fmt::join(names, ", "));
  return more == 0 ? text : fmt::format("{} and {} more", text, more);
}

base::WallTime timeOf(const kubeapi::Event& event) {
  if (event.event_time) return *event.event_time;
  return event.first_time.value_or(event.last_time.value_or(base::WallTime()));
}

// DaemonSet pods and static pods run on every node: they do not mean that schedulers share it.
bool comesWithNode(const kubeapi::Pod& pod) {
  const kubeapi::OwnerReference* owner = explain::controllerOf(pod.meta);
  return owner != nullptr && (owner->kind.view() == "DaemonSet" || owner->kind.view() == "Node");
}

// GKE's name is a profile of the default scheduler, which knows the pods of all its profiles.
base::Symbol programOfScheduler(const kubeapi::Pod& pod) {
  return isDefaultScheduler(pod.spec.scheduler_name.view()) ? base::Symbol("default-scheduler")
                                                            : pod.spec.scheduler_name;
}

void checkShared(const explain::ClusterFacts& facts, std::vector<CheckFinding>& out) {
  std::vector<std::string> shared;
  std::set<std::string> names;
  for (const explain::NodeFacts& node : facts.nodes()) {
    std::set<std::string> here;
    for (const kubeapi::PodPtr& pod : node.pods) {
      if (!comesWithNode(*pod)) here.insert(programOfScheduler(*pod).str());
    }
    if (here.size() < 2) continue;
    shared.push_back(node.node->meta.name.str());
    names.insert(here.begin(), here.end());
  }
  if (shared.empty()) return;
  out.push_back({Severity::kNote, "shared-nodes",
                 fmt::format("{} {} pods of several schedulers ({}): {}",
                             explain::counted(shared.size(), "node"),
                             shared.size() == 1 ? "has" : "have", fmt::join(names, ", "),
                             someOf(shared, [](const std::string& name) { return name; })),
                 "if they assign the same free capacity at the same moment, the kubelet rejects "
                 "one pod; use taints or a nodeSelector to give each scheduler its own nodes"});
}

// DaemonSets are left out: theirs are mostly claims for monitoring, or for devices of their own.
void checkSharedDevices(const explain::ClusterFacts& facts, std::vector<CheckFinding>& out) {
  std::vector<std::string> shared;
  for (const explain::NodeFacts& node : facts.nodes()) {
    std::set<base::Symbol> here;
    for (const kubeapi::PodPtr& pod : node.pods) {
      if (!comesWithNode(*pod) && scheduling::hasResourceClaims(*pod))
        here.insert(programOfScheduler(*pod));
    }
    if (here.size() > 1) shared.push_back(node.node->meta.name.str());
  }
  if (shared.empty()) return;
  out.push_back({Severity::kNote, "shared-devices",
                 "pods of several schedulers have resource claims on " +
                     someOf(shared, [](const std::string& name) { return name; }),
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

// Some nodes are unavailable during every upgrade. It is wrong if no other is left for new pods.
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
    return fmt::format("{} of {} {} {}{}: {}", names.size(),
                       explain::counted(facts.nodes().size(), "node"),
                       names.size() == 1 ? "is" : "are", state,
                       any_left ? "" : ", and no node is left for new pods",
                       someOf(names, [](const std::string& name) { return name; }));
  };
  if (!not_ready.empty())
    out.push_back({any_left ? Severity::kNote : Severity::kWrong, "nodes-not-ready",
                   text(not_ready, "not ready"),
                   "read the conditions: kubectl describe node " + not_ready.front()});
  if (!cordoned.empty() && !any_left)
    out.push_back({Severity::kWrong, "nodes-cordoned", text(cordoned, "cordoned"),
                   "if its maintenance is over: kubectl uncordon " + cordoned.front()});
}

void checkOverfull(const explain::ClusterFacts& facts, std::vector<CheckFinding>& out) {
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

// Places for pods are often addresses of a network plugin.
void checkPlaces(const explain::ClusterFacts& facts, std::vector<CheckFinding>& out) {
  constexpr std::int64_t kTellingPercent = 50;  // a few small pods say nothing about the next ones
  constexpr std::int64_t kIdlePercent = 60;     // of the cpu, once all places are taken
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
    const std::int64_t places = usedPercent(node, "pods");
    if (places >= kTellingPercent && usedPercent(node, "cpu") <= places * kIdlePercent / 100)
      full.push_back(node.node->meta.name.str());
  }
  if (full.empty()) return;
  out.push_back({Severity::kNote, "pod-places",
                 fmt::format("{} will reach the pod limit before running out of cpu: {}",
                             explain::counted(full.size(), "node"),
                             someOf(full, [](const std::string& name) { return name; })),
                 "raise the kubelet's maxPods and the addresses per node, or use smaller nodes"});
}

// A scheduler that has placed pods may have stopped since.
void checkSilence(const explain::SchedulerTrace& trace, base::WallTime now,
                  std::vector<CheckFinding>& out) {
  std::vector<kubeapi::PodPtr> pods = trace.untried;
  std::erase_if(pods, [&](const auto& pod) { return !explain::isOverdue(*pod, now); });
  if (pods.empty()) return;
  out.push_back(
      {Severity::kWrong, "silent-scheduler",
       fmt::format("the scheduler {} has not reported about {} for more than {} minutes: {}",
                   trace.name.view(), explain::counted(pods.size(), "pod"),
                   explain::kLongestSilence.count(),
                   someOf(pods, [](const auto& pod) { return explain::podName(*pod); })),
       "check whether that scheduler is running, and whether it holds the pods in its own queue"});
}

std::vector<CheckFinding> checkPodsAndNodes(const CheckInput& input,
                                            const snapshot::Snapshot& snapshot) {
  const snapshot::ClusterObjects& objects = snapshot.objects;
  std::vector<CheckFinding> findings;
  checkPods(snapshot, findings);
  checkNodes(snapshot, findings);
  checkRejectedPods(snapshot, findings);
  checkStarvingPods(input, snapshot, findings);
  checkPreemption(input, snapshot, findings);
  checkFullNodes(input, snapshot, findings);
  if (findings.empty())
    findings.push_back({Severity::kGood, "objects",
                        fmt::format("nothing is wrong with {} and {}",
                                    explain::counted(objects.all<kubeapi::Pod>().size(), "pod"),
                                    explain::counted(objects.all<kubeapi::Node>().size(), "node")),
                        ""});
  return findings;
}

void sortBySeverity(std::vector<CheckFinding>& findings) {
  std::stable_sort(findings.begin(), findings.end(),
                   [](const auto& a, const auto& b) { return a.severity > b.severity; });
}

}  // namespace

std::string_view nameOf(Severity severity) {
  constexpr std::array<std::string_view, 3> kNames = {"good", "note", "wrong"};
  return kNames.at(static_cast<std::size_t>(severity));
}

void checkPods(const snapshot::Snapshot& snapshot, std::vector<CheckFinding>& out) {
  const auto traces = explain::tracesOf(snapshot.objects.all<kubeapi::Pod>());
  for (const explain::SchedulerTrace& trace : traces) {
    if (trace.untried.empty()) continue;
    // A manifest that was saved on GKE keeps GKE's name, which no other cluster answers to.
    if (trace.answers() || (isDefaultScheduler(trace.name.view()) && isOnGke(snapshot))) {
      checkSilence(trace, snapshot.taken, out);
      continue;
    }
    const std::string near = explain::nearestScheduler(traces, trace.name);
    out.push_back(
        {Severity::kWrong, "unknown-scheduler",
         fmt::format("{} the scheduler {}, and none of that name has ever reported about a pod: {}",
                     trace.untried.size() == 1 ? std::string("1 pod names")
                                               : fmt::format("{} pods name", trace.untried.size()),
                     trace.name.view(),
                     someOf(trace.untried, [](const auto& pod) { return explain::podName(*pod); })),
         near.empty()
             ? "start that scheduler, or correct spec.schedulerName in the pods' template"
             : fmt::format("correct spec.schedulerName in the pods' template: {}?", near)});
  }
}

void checkNodes(const snapshot::Snapshot& snapshot, std::vector<CheckFinding>& out) {
  const explain::ClusterFacts facts(snapshot.objects, snapshot.features);
  checkUnavailable(facts, out);
  checkOverfull(facts, out);
  checkShared(facts, out);
  checkSharedDevices(facts, out);
  checkPlaces(facts, out);
}

void checkRivals(const std::vector<kubeapi::EventPtr>& scheduled, std::vector<CheckFinding>& out) {
  std::map<base::Symbol, std::vector<kubeapi::EventPtr>> by_name;
  for (const kubeapi::EventPtr& event : scheduled) {
    if (!event->reporting_instance.empty()) by_name[event->reporting_controller].push_back(event);
  }
  for (auto& [name, events] : by_name) {
    std::stable_sort(events.begin(), events.end(),
                     [](const auto& a, const auto& b) { return timeOf(*a) < timeOf(*b); });
    // Each new leader takes over once. Instances that work at the same time alternate.
    std::size_t changes = 0;
    std::set<std::string> instances = {events.front()->reporting_instance};
    for (std::size_t i = 1; i < events.size(); ++i) {
      if (events[i]->reporting_instance == events[i - 1]->reporting_instance) continue;
      ++changes;
      instances.insert(events[i]->reporting_instance);
    }
    if (changes <= instances.size()) continue;
    out.push_back(
        {Severity::kWrong, "rival-schedulers",
         fmt::format("{} schedulers place pods with the schedulerName {} at the same time: {}",
                     instances.size(), name.view(), fmt::join(instances, ", ")),
         "give each of them its own schedulerName, or let them share one Lease"});
  }
}

std::vector<CheckFinding> checkObjects(const snapshot::Snapshot& snapshot) {
  std::vector<CheckFinding> findings = checkPodsAndNodes({}, snapshot);
  checkProviders({}, snapshot, findings);
  checkReleases(nullptr, snapshot, findings);
  sortBySeverity(findings);
  return findings;
}

std::vector<CheckFinding> checkCluster(const CheckInput& input,
                                       const snapshot::Snapshot& snapshot) {
  std::vector<CheckFinding> findings = checkPodsAndNodes(input, snapshot);
  checkProviders(input, snapshot, findings);
  checkPrograms(input, findings);
  checkRouting(input, snapshot, findings);
  checkReleases(&input, snapshot, findings);
  checkKarpenterDrift(input, snapshot, findings);
  checkPodMovers(input, snapshot, findings);
  checkEvictionWebhook(input, findings);
  checkRivals(input.scheduled, findings);
  for (const std::string& text : input.unread)
    findings.push_back({Severity::kNote, "not-checked", text, ""});
  sortBySeverity(findings);
  return findings;
}

bool anyWrong(const std::vector<CheckFinding>& findings) {
  return std::any_of(findings.begin(), findings.end(),
                     [](const auto& finding) { return finding.severity == Severity::kWrong; });
}

std::string checkText(const std::vector<CheckFinding>& findings, bool colours) {
  constexpr std::array<Tint, 3> kTints = {Tint::kGood, Tint::kCare, Tint::kBad};
  std::string text;
  for (const CheckFinding& finding : findings) {
    const std::string name = fmt::format("{:<6}", nameOf(finding.severity));
    text += painted(name, kTints.at(static_cast<std::size_t>(finding.severity)), colours) + " " +
            base::oneLine(finding.text) + "\n";
    if (!finding.next.empty()) text += "       -> " + base::oneLine(finding.next) + "\n";
    for (const std::string& command : finding.commands)
      text += "          " + base::oneLine(command) + "\n";
  }
  return text;
}

std::string checkJson(const std::vector<CheckFinding>& findings) {
  using Json = nlohmann::ordered_json;
  Json list = Json::array();
  for (const CheckFinding& finding : findings) {
    Json one = {
        {"severity", nameOf(finding.severity)}, {"check", finding.check}, {"text", finding.text}};
    if (!finding.next.empty()) one["next"] = finding.next;
    if (!finding.commands.empty()) one["commands"] = finding.commands;
    list.push_back(std::move(one));
  }
  const Json out = {{"ok", !anyWrong(findings)}, {"findings", std::move(list)}};
  return base::escapeInJson(out.dump(2, ' ', false, Json::error_handler_t::replace)) + "\n";
}

}  // namespace stowage::kubectl
