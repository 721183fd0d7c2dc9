#include "input/manifests/manifest_gangs.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <memory>

#include "scheduling/cache/gangs/gang_table.h"
#include "simulation/gangs.h"

namespace stowage::input {
namespace {

using scheduling::kGangDisruptionMode;
using scheduling::kGangLabel;
using scheduling::kGangMinCount;
using scheduling::kGangTopologyKey;

bool isGangKey(std::string_view key) {
  return key == kGangLabel || key == kGangMinCount || key == kGangTopologyKey ||
         key == kGangDisruptionMode;
}

// Returns both the annotations and the labels of the object, because users confuse the two.
std::vector<std::pair<std::string, JsonField>> marksOf(const JsonField& object) {
  auto marks = object["metadata"]["annotations"].members();
  for (auto& label : object["metadata"]["labels"].members()) marks.push_back(std::move(label));
  return marks;
}

std::string topologyKeyOf(const JsonField& object) {
  for (const auto& [key, value] : marksOf(object)) {
    if (key == kGangTopologyKey) return value.text();
  }
  return {};
}

// Returns true if the kind's operator creates one PodGroup for all pods (docs/guides/gangs.md).
bool getsPodGroup(std::string_view kind) {
  constexpr std::array<std::string_view, 9> kKinds = {"RayCluster", "RayJob", "RayService",
                                                      "PyTorchJob", "TFJob",  "XGBoostJob",
                                                      "PaddleJob",  "JAXJob", "MPIJob"};
  return std::ranges::count(kKinds, kind) > 0;
}

bool anyMemberIn(std::span<const Workload> workloads) {
  return std::ranges::any_of(workloads, [](const Workload& each) {
    return !each.pods.empty() && scheduling::gangKeyOf(*each.pods.front());
  });
}

void annotate(std::span<Workload> workloads, std::string_view key, const std::string& value) {
  for (Workload& workload : workloads) {
    for (kubeapi::PodPtr& pod : workload.pods) {
      auto copy = std::make_shared<kubeapi::Pod>(*pod);
      copy->meta.annotations.set(key, value);
      pod = std::move(copy);
    }
  }
}

// Annotates the pods as the gang that the object's operator would create, and returns a note about
// this assumption. Returns "" if the object has no topology key that its operator would honour.
std::string assumeOperatorsGang(const ManifestObject& object,
                                std::span<const PodTemplate> templates,
                                std::span<Workload> workloads) {
  if (!getsPodGroup(object.kind)) return {};
  // KubeRay copies the annotations of the object to its PodGroup.
  std::string key = object.kind.starts_with("Ray") ? topologyKeyOf(object.fields()) : "";
  const bool has_gang = anyMemberIn(workloads);
  for (const PodTemplate& from : templates) {
    if (key.empty() && !has_gang) key = topologyKeyOf(from.pod);
  }
  if (key.empty()) return {};
  annotate(workloads, kGangTopologyKey, key);
  std::size_t pods = 0;
  for (const Workload& workload : workloads) pods += workload.pods.size();
  if (!has_gang) annotate(workloads, kGangMinCount, std::to_string(pods));
  return fmt::format(
      "{} is assumed to be one gang within one {}, as its operator makes it with gang scheduling "
      "on",
      object.title(), key);
}

// Returns the startup step of each replicated job. One pass is enough, because a job can depend
// only on jobs that are listed before it.
std::vector<std::size_t> stepsOfJobSet(const JsonField& spec) {
  const bool in_order = spec["startupPolicy"]["startupPolicyOrder"].text() == "InOrder";
  std::map<std::string, std::size_t> by_name;
  std::vector<std::size_t> steps;
  for (const JsonField& job : spec["replicatedJobs"].items()) {
    std::size_t step = in_order ? steps.size() : 0;
    for (const JsonField& earlier : job["dependsOn"].items())
      step = std::max(step, by_name[earlier["name"].text()] + 1);
    steps.push_back(by_name[job["name"].text()] = step);
  }
  return steps;
}

void readSteps(const ManifestObject& object, std::span<const PodTemplate> templates,
               std::span<Workload> workloads) {
  const JsonField spec = object.fields()["spec"];
  const auto steps = object.kind == "JobSet" ? stepsOfJobSet(spec) : std::vector<std::size_t>();
  for (std::size_t i = 0; i < std::min(templates.size(), workloads.size()); ++i) {
    Workload& workload = workloads[i];
    const std::string& path = templates[i].path;
    if (object.kind == "StatefulSet") {
      workload.one_by_one = spec["podManagementPolicy"].text() != "Parallel";
      workload.how_to_hasten = "set podManagementPolicy: Parallel";
    } else if (steps.size() == workloads.size()) {
      workload.step = steps[i];
      workload.how_to_hasten =
          "with dependsOn or InOrder, give each step a stowage.dev/pod-group and a minimum of its "
          "own";
    } else if (path.find(".Launcher.") != std::string::npos) {
      workload.step = spec["launcherCreationPolicy"].text() == "WaitForWorkersReady" ? 1 : 0;
      workload.how_to_hasten = "with WaitForWorkersReady, leave the launcher out of the minimum";
    } else if (object.kind == "LeaderWorkerSet" && path.ends_with("workerTemplate")) {
      workload.step = spec["startupPolicy"].text() == "LeaderReady" ? 1 : 0;
      workload.how_to_hasten = "with LeaderReady, leave the workers out of the minimum";
    }
  }
}

void noteMarks(const ManifestObject& object, const JsonField& pod, const Workload& workload,
               std::vector<std::string>& notes) {
  // Look for misspelt keys in the raw JSON, because the decoder drops unknown annotations.
  for (const auto& [key, value] : marksOf(pod)) {
    if (const auto intended = scheduling::intendedGangKey(key); !intended.empty())
      notes.push_back(
          fmt::format("{}: {} has no effect; did you mean {}?", object.title(), key, intended));
  }
  if (workload.pods.empty()) return;
  const kubeapi::Pod& first = *workload.pods.front();
  const auto gang = scheduling::gangKeyOf(first);
  const auto annotations = scheduling::gangAnnotationsOf(first.meta);
  if (!gang && annotations != scheduling::GangAnnotations())
    notes.push_back(fmt::format(
        "{}: {} has no effect on pods that are in no gang; add {}", object.title(),
        annotations.topology_key.empty() ? kGangDisruptionMode : kGangTopologyKey, kGangMinCount));
  if (gang && gang->api != scheduling::GangApi::kKubernetes && !getsPodGroup(object.kind) &&
      (pod["spec"]["schedulerName"].text().empty() ||
       first.spec.scheduler_name.view() == "default-scheduler"))
    notes.push_back(
        fmt::format("{} is placed as a gang, but kube-scheduler would place its pods one by one; "
                    "set schedulerName, or route the namespace",
                    object.title()));
}

}  // namespace

std::vector<std::string> readGangOf(const ManifestObject& object,
                                    std::span<const PodTemplate> templates,
                                    std::span<Workload> workloads) {
  std::vector<std::string> notes;
  const std::string assumed = assumeOperatorsGang(object, templates, workloads);
  if (!assumed.empty()) notes.push_back(assumed);
  readSteps(object, templates, workloads);
  for (std::size_t i = 0; i < std::min(templates.size(), workloads.size()); ++i)
    noteMarks(object, templates[i].pod, workloads[i], notes);
  if (object.kind == "Pod") return notes;
  std::vector<JsonField> outer = {object.fields(), object.fields()["spec"]["jobTemplate"]};
  for (const JsonField& job : object.fields()["spec"]["replicatedJobs"].items())
    outer.push_back(job["template"]);
  for (const JsonField& each : outer) {
    for (const auto& [key, value] : marksOf(each)) {
      const std::string_view intended = isGangKey(key) ? key : scheduling::intendedGangKey(key);
      const auto is_there = [&](const PodTemplate& from) {
        return std::ranges::count(marksOf(from.pod), intended, [](const auto& mark) {
                 return std::string_view(mark.first);
               }) > 0;
      };
      if (intended.empty() || std::ranges::any_of(templates, is_there) ||
          (key == kGangTopologyKey && !assumed.empty()))
        continue;
      notes.push_back(
          fmt::format("{}: {} has no effect outside a pod template; put {} into the metadata of "
                      "its pod template",
                      object.title(), key, intended));
    }
  }
  return notes;
}

void findHangingGangs(const snapshot::ClusterObjects& objects, std::span<Workload> workloads) {
  scheduling::GangTable table;
  std::map<scheduling::GangKey, std::vector<Workload*>> of_gang;
  for (Workload& workload : workloads) {
    const auto key =
        workload.pods.empty() ? std::nullopt : scheduling::gangKeyOf(*workload.pods.front());
    if (!key) continue;
    table.setPod(workload.pods.front());
    table.setObject(*key, simulation::podGroupOf(objects, *key));
    of_gang[*key].push_back(&workload);
  }
  for (const auto& [key, parts] : of_gang) {
    const scheduling::Gang* gang = table.find(key);
    const std::size_t first_step = std::ranges::min(parts, {}, &Workload::step)->step;
    std::size_t at_first = 0;
    std::string advice;
    for (const Workload* part : parts) {
      const std::size_t count = part->step > first_step ? 0
                                : part->one_by_one      ? 1
                                                        : part->pods.size();
      at_first += count;
      if (count < part->pods.size()) advice = part->how_to_hasten;
    }
    // If some members already run, the controller can create the next ones.
    const bool runs = std::ranges::any_of(parts, [](const Workload* part) {
      return std::ranges::any_of(part->replaced,
                                 [](const auto& pod) { return !pod->spec.node_name.empty(); });
    });
    if (gang == nullptr || advice.empty() || runs || at_first >= gang->spec.min_count) continue;
    for (Workload* part : parts)
      part->never_starts = fmt::format(
          "gang {} never starts: it needs {} pods, and the controller creates {} before one runs; "
          "{}",
          key.name.view(), gang->spec.min_count, at_first, advice);
  }
}

}  // namespace stowage::input
