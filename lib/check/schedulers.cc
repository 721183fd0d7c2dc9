// Finds schedulers that do not exist, have stopped, or share their name with another one.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "check/rules.h"
#include "explain/object_text.h"
#include "explain/scheduler_traces.h"
#include "input/missing_input.h"

namespace stowage::check {

namespace {

std::string firstFewPods(const std::vector<kubeapi::PodPtr>& pods) {
  std::vector<std::string> names;
  for (const kubeapi::PodPtr& pod : pods) names.push_back(explain::podName(*pod));
  return input::firstFewNames(names);
}

base::WallTime timeOf(const kubeapi::Event& event) {
  if (event.event_time) return *event.event_time;
  return event.first_time.value_or(event.last_time.value_or(base::WallTime()));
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
                   explain::kMaxSilence.count(), firstFewPods(pods)),
       "check whether that scheduler is running, and whether it holds the pods in its own queue"});
}

}  // namespace

void checkMissingSchedulers(const snapshot::Snapshot& snapshot, std::vector<CheckFinding>& out) {
  const auto traces = explain::tracesOf(snapshot.objects.all<kubeapi::Pod>());
  for (const explain::SchedulerTrace& trace : traces) {
    if (trace.untried.empty()) continue;
    // GKE's scheduler name counts as existing only on GKE. A manifest that was saved there keeps
    // the name, but other clusters have no such scheduler.
    if (trace.seemsToExist() || (isDefaultScheduler(trace.name.view()) && isOnGke(snapshot))) {
      checkSilence(trace, snapshot.taken, out);
      continue;
    }
    const std::string near = explain::similarSchedulerName(traces, trace.name);
    std::string next =
        near.empty() ? "start that scheduler, or correct spec.schedulerName in the pods' template"
                     : fmt::format("correct spec.schedulerName in the pods' template: {}?", near);
    if (std::ranges::all_of(trace.untried,
                            [](const auto& pod) { return conventions::wasRouted(*pod); }))
      next =
          "Stowage's routing gave them this name. Start Stowage, or restore their backup again "
          "as docs/guides/routing.md#backups shows";
    out.push_back(
        {Severity::kWrong, "unknown-scheduler",
         fmt::format("{} the scheduler {}, and none of that name has ever reported about a pod: {}",
                     trace.untried.size() == 1 ? std::string("1 pod names")
                                               : fmt::format("{} pods name", trace.untried.size()),
                     trace.name.view(), firstFewPods(trace.untried)),
         std::move(next)});
  }
}

void checkDuplicateSchedulers(const std::vector<kubeapi::EventPtr>& scheduled,
                              std::vector<CheckFinding>& out) {
  std::map<base::Symbol, std::vector<kubeapi::EventPtr>> by_name;
  for (const kubeapi::EventPtr& event : scheduled) {
    if (!event->reporting_instance.empty()) by_name[event->reporting_controller].push_back(event);
  }
  for (auto& [name, events] : by_name) {
    std::stable_sort(events.begin(), events.end(),
                     [](const auto& a, const auto& b) { return timeOf(*a) < timeOf(*b); });
    // After a change of leader, the reporting instance changes once. If instances work at the same
    // time, their events alternate.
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

}  // namespace stowage::check
