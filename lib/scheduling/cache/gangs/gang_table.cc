#include "scheduling/cache/gangs/gang_table.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/one_line.h"
#include "base/parse_number.h"
#include "base/text.h"

namespace stowage::scheduling {
namespace {

std::string_view unsupportedField(const kubeapi::PodGroup& object) {
  if (object.policy == kubeapi::PodGroup::Policy::kUnknown)
    return "a schedulingPolicy other than basic and gang";
  if (!object.parent.empty()) return "spec.parentCompositePodGroupName";
  if (object.has_resource_claims) return "spec.resourceClaims";
  if (object.topology_keys.size() > 1) return "more than one topology constraint";
  if (object.has_sub_groups) return "spec.subGroupPolicy";
  return object.hard_network_topology ? "spec.networkTopology with mode hard" : "";
}

void applyAnnotations(const GangAnnotations& annotations, GangSpec& spec) {
  if (spec.topology_key.empty()) spec.topology_key = annotations.topology_key;
  const std::string mode = base::lowerCase(annotations.disruption_mode.view());
  spec.disrupted_as_a_whole |= mode == "all";
  if (mode.empty() || mode == "all" || mode == "single") return;
  spec.refusal = fmt::format("{} is \"{}\": give All or Single", kGangDisruptionMode,
                             base::oneLine(annotations.disruption_mode.view(), 64));
}

GangRules rulesOf(GangApi api) {
  using Status = GangRules::Status;
  if (api != GangApi::kKubernetes)
    return {.writes = api == GangApi::kVolcano ? Status::kPhase : Status::kNone};
  // Native PodGroups follow the same rules as in kube-scheduler.
  return {.waits_for_every_gate = true,
          .counts_completed = false,
          .tries_other_orders = false,
          .has_one_priority = true,
          .writes = Status::kCondition};
}

GangSpec gangSpecOf(const Gang& gang) {
  GangSpec spec;
  spec.rules = rulesOf(gang.key.api);
  const GangAnnotations of_pods = gang.annotated.empty()
                                      ? GangAnnotations()
                                      : gangAnnotationsOf(gang.members.at(gang.annotated)->meta);
  if (const auto& object = gang.object) {
    spec.min_count = static_cast<std::size_t>(std::max(object->min_count, 1));
    spec.min_resources = object->min_resources;
    if (!object->topology_keys.empty()) spec.topology_key = object->topology_keys.front();
    spec.disrupted_as_a_whole = object->disrupted_as_a_whole;
    if (const auto field = unsupportedField(*object); !field.empty())
      spec.refusal = fmt::format(
          "{} of a PodGroup is not supported by this version of stowage-scheduler", field);
    applyAnnotations(gangAnnotationsOf(object->meta), spec);
  } else if (gang.key.api == GangApi::kNone) {
    const auto count = base::parseNumber<std::uint32_t>(of_pods.min_count.view()).value_or(0);
    spec.min_count = std::max(count, 1U);
    if (count == 0) {
      spec.refusal = fmt::format(
          "{} is \"{}\": set this annotation to the number of pods that must start together",
          kGangMinCount, base::oneLine(of_pods.min_count.view(), 64));
    }
  }
  applyAnnotations(of_pods, spec);
  return spec;
}

bool hasGangAnnotations(const kubeapi::Pod& pod) {
  return gangAnnotationsOf(pod.meta) != GangAnnotations();
}

bool isSameMember(const kubeapi::Pod& a, const kubeapi::Pod& b) {
  return a.spec.node_name == b.spec.node_name &&
         a.spec.scheduling_gates.empty() == b.spec.scheduling_gates.empty() &&
         gangAnnotationsOf(a.meta) == gangAnnotationsOf(b.meta);
}

bool isSameRun(const kubeapi::Pod& a, const kubeapi::Pod& b) {
  return gangRunOf(a) == gangRunOf(b) && a.meta.owners == b.meta.owners &&
         (a.meta.labels == b.meta.labels || creatorsOf(a) == creatorsOf(b));
}

// The pods of a simulated manifest have no creation time.
base::WallTime creationOf(const kubeapi::Pod& pod) {
  return pod.meta.creation_time.value_or(base::WallTime::max());
}

void countRun(Gang::Runs& runs, const GangRun& run, bool more) {
  const auto at = runs.try_emplace({run.owner, run.attempt}).first;
  if (more) {
    ++at->second;
  } else if (--at->second == 0) {
    runs.erase(at);
  }
}

void countMember(Gang& gang, const kubeapi::Pod& pod) {
  if (!pod.spec.node_name.empty()) ++gang.bound;
  if (!pod.spec.scheduling_gates.empty()) ++gang.gated;
}

void uncountMember(Gang& gang, const kubeapi::Pod& pod) {
  if (!pod.spec.node_name.empty()) --gang.bound;
  if (!pod.spec.scheduling_gates.empty()) --gang.gated;
}

void findAnnotatedMember(Gang& gang) {
  const auto found = std::ranges::find_if(
      gang.members, [](const auto& member) { return hasGangAnnotations(*member.second); });
  gang.annotated = found == gang.members.end() ? Symbol() : found->first;
  gang.spec = gangSpecOf(gang);
}

// The annotations of a pending pod take precedence over those of a bound pod.
void readAnnotations(Gang& gang, const kubeapi::Pod& pod) {
  const Symbol& uid = pod.meta.uid;
  if (hasGangAnnotations(pod) &&
      (gang.annotated.empty() || gang.annotated == uid || pod.spec.node_name.empty())) {
    gang.annotated = uid;
    gang.spec = gangSpecOf(gang);
  } else if (gang.annotated == uid) {
    findAnnotatedMember(gang);
  }
}

}  // namespace

Gang& GangTable::open(const GangKey& key) {
  const auto [at, is_new] = gangs_.try_emplace(key);
  if (is_new) {
    at->second.key = key;
    at->second.spec = gangSpecOf(at->second);
  }
  return at->second;
}

void GangTable::dropIfEmpty(const Gang& gang) {
  if (gang.members.empty() && gang.succeeded.empty() && gang.object == nullptr)
    gangs_.erase(GangKey(gang.key));
}

const Gang* GangTable::find(const GangKey& key) const {
  const auto found = gangs_.find(key);
  return found == gangs_.end() ? nullptr : &found->second;
}

std::vector<GangKey> GangTable::setPod(const kubeapi::PodPtr& pod) {
  const Symbol& uid = pod->meta.uid;
  const std::optional<GangKey> key = gangKeyOf(*pod);
  if (!key || pod->meta.deletion_time) return removePod(uid);
  const auto known = by_member_.find(uid);
  if (known == by_member_.end() || !isSameRun(*known->second->members.at(uid), *pod)) {
    std::vector<GangKey> changed = removePod(uid);
    admit(pod, *key, changed);
    return changed;
  }
  Gang& gang = *known->second;
  const kubeapi::PodPtr before = std::exchange(gang.members.at(uid), pod);
  if (isSameMember(*before, *pod)) return {};
  uncountMember(gang, *before);
  countMember(gang, *pod);
  readAnnotations(gang, *pod);
  ++version_;
  return {gang.key};
}

// Adds the pod to its gang. If a controller was recreated under the same name, the instance with
// the newer pods keeps the gang, and the other's pods move to the superseded gang.
void GangTable::admit(const kubeapi::PodPtr& pod, GangKey key, std::vector<GangKey>& changed) {
  const GangKey superseded{key.api, key.ns, key.name, true};
  for (const Creator& creator : creatorsOf(*pod)) {
    const Gang* gang = find(key);
    if (gang == nullptr) break;
    const auto present = gang->creators.find(creator.name);
    if (present == gang->creators.end() || present->second.id == creator.instance) continue;
    const base::WallTime newest = present->second.newest;
    // Creation times are whole seconds, so ties occur. In a tie, a bound pod counts as older.
    if (creationOf(*pod) < newest || (creationOf(*pod) == newest && !pod->spec.node_name.empty())) {
      key = superseded;
      break;
    }
    const Creator earlier{creator.name, present->second.id};
    for (const auto& [uid, member] : std::map(gang->members)) {
      if (std::ranges::count(creatorsOf(*member), earlier) == 0) continue;
      detach(uid);
      attach(member, superseded);
    }
    changed.push_back(superseded);
  }
  attach(pod, key);
  changed.push_back(key);
}

void GangTable::attach(const kubeapi::PodPtr& pod, const GangKey& key) {
  Gang& gang = open(key);
  by_member_[pod->meta.uid] = &gang;
  gang.members[pod->meta.uid] = pod;
  countMember(gang, *pod);
  readAnnotations(gang, *pod);
  ++version_;
  if (key.superseded) return;
  const std::size_t origins = gang.creators.size() + gang.runs.size();
  for (const Creator& creator : creatorsOf(*pod)) {
    Gang::Instance& instance = gang.creators[creator.name];
    instance = {creator.instance, instance.members + 1,
                std::max(instance.newest, creationOf(*pod))};
  }
  if (const auto run = gangRunOf(*pod)) countRun(gang.runs, *run, true);
  if (gang.creators.size() + gang.runs.size() != origins) countCompleted(gang);
}

// Removes the pod from its gang. If it was the last pod of a controller instance, returns the
// creation time of that instance's newest pod.
std::optional<base::WallTime> GangTable::detach(const Symbol& uid) {
  Gang& gang = *by_member_.extract(uid).mapped();
  const kubeapi::PodPtr pod = gang.members.extract(uid).mapped();
  uncountMember(gang, *pod);
  if (gang.annotated == pod->meta.uid) findAnnotatedMember(gang);
  ++version_;
  std::optional<base::WallTime> ended;
  if (!gang.key.superseded) {
    const std::size_t runs = gang.runs.size();
    for (const Creator& creator : creatorsOf(*pod)) {
      Gang::Instance& instance = gang.creators.at(creator.name);
      if (--instance.members > 0) continue;
      ended = instance.newest;
      gang.creators.erase(creator.name);
    }
    if (const auto run = gangRunOf(*pod)) countRun(gang.runs, *run, false);
    if (ended || gang.runs.size() != runs) countCompleted(gang);
  }
  dropIfEmpty(gang);
  return ended;
}

std::vector<GangKey> GangTable::removePod(const Symbol& uid) {
  if (of(uid) == nullptr) return {};
  const GangKey key = of(uid)->key;
  std::vector<GangKey> changed = {key};
  const auto ended = detach(uid);
  const GangKey superseded{key.api, key.ns, key.name, true};
  const Gang* others = ended ? find(superseded) : nullptr;
  if (others == nullptr) return changed;
  // If two instances created pods in the same second, admit() may have superseded the wrong one.
  for (const auto& [other, pod] : std::map(others->members)) {
    if (creationOf(*pod) < *ended) continue;
    detach(other);
    admit(pod, key, changed);
  }
  changed.push_back(superseded);
  changed.erase(std::unique(changed.begin(), changed.end()), changed.end());
  return changed;
}

// A Job's status also counts pods that have been deleted since they succeeded.
void GangTable::countCompleted(Gang& gang) const {
  std::size_t pods = 0;
  for (const auto& [run, members] : gang.runs) {
    const auto found = gang.succeeded_runs.find(run);
    if (found != gang.succeeded_runs.end()) pods += found->second;
  }
  JobProgress of_jobs;
  gang.expected = 0;
  for (const auto& [name, instance] : gang.creators) {
    const auto found = jobs_.find(instance.id);
    if (found == jobs_.end()) continue;
    const std::int64_t left = found->second.completions.value_or(INT32_MAX) -
                              static_cast<std::int64_t>(found->second.succeeded);
    gang.expected += static_cast<std::size_t>(std::max<std::int64_t>(
        0, std::min<std::int64_t>(left, found->second.parallelism.value_or(0))));
    of_jobs.succeeded += found->second.succeeded;
    of_jobs.failed_indexes += found->second.failed_indexes;
  }
  gang.completed = std::max(pods, of_jobs.succeeded) + of_jobs.failed_indexes;
  gang.most_completed = gang.members.empty() ? 0 : std::max(gang.most_completed, gang.completed);
  const auto job =
      gang.creators.size() == 1 ? jobs_.find(gang.creators.begin()->second.id) : jobs_.end();
  const auto wanted = job == jobs_.end() ? std::nullopt : job->second.parallelism;
  gang.is_scaled_down = wanted && std::cmp_less(*wanted, gang.spec.min_count);
}

void GangTable::setSucceeded(const Symbol& uid, const GangRun& run, bool exists) {
  Gang& gang = open(run.gang);
  if (const auto before = gang.succeeded.extract(uid))
    countRun(gang.succeeded_runs, before.mapped(), false);
  if (exists) {
    gang.succeeded[uid] = run;
    countRun(gang.succeeded_runs, run, true);
  }
  countCompleted(gang);
  ++version_;
  dropIfEmpty(gang);
}

std::vector<GangKey> GangTable::setJob(
    const kubeapi::ObjectChange<kubeapi::WorkloadController>& change) {
  if (change.before != nullptr && change.before->meta.uid != change.latest()->meta.uid)
    jobs_.erase(change.before->meta.uid);
  const kubeapi::ObjectMeta& meta = change.latest()->meta;
  JobProgress now;
  if (change.after != nullptr)
    now = {static_cast<std::size_t>(std::max(change.after->job.succeeded, 0)),
           static_cast<std::size_t>(change.after->job.failed_indexes),
           change.after->job.parallelism, change.after->job.completions};
  const JobProgress before = std::exchange(jobs_[meta.uid], now);
  if (now == JobProgress()) jobs_.erase(meta.uid);
  if (now == before) return {};
  const Symbol name = "Job/" + meta.name.str();
  std::vector<GangKey> changed;
  for (auto& [key, gang] : gangs_) {
    if (key.ns != meta.ns || !gang.creators.contains(name)) continue;
    countCompleted(gang);
    ++version_;
    changed.push_back(key);
  }
  return changed;
}

void GangTable::setQuota(const kubeapi::ObjectChange<kubeapi::ResourceQuota>& change) {
  const kubeapi::ObjectMeta& meta = change.latest()->meta;
  Quotas& quotas = quotas_[meta.ns];
  quotas.erase(meta.name);
  if (change.after != nullptr && !change.after->scoped) quotas[meta.name] = change.after;
  if (quotas.empty()) quotas_.erase(meta.ns);
}

const GangTable::Quotas& GangTable::quotasIn(const Symbol& ns) const {
  static const Quotas none;
  const auto found = quotas_.find(ns);
  return found == quotas_.end() ? none : found->second;
}

bool GangTable::setObject(const GangKey& key, kubeapi::PodGroupPtr object) {
  Gang& gang = open(key);
  const kubeapi::PodGroupPtr before = std::exchange(gang.object, std::move(object));
  const GangSpec old_spec = std::exchange(gang.spec, gangSpecOf(gang));
  const bool changed =
      before == nullptr || gang.object == nullptr || before->meta.uid != gang.object->meta.uid ||
      before->min_task_members != gang.object->min_task_members || old_spec != gang.spec;
  if (changed) ++version_;
  dropIfEmpty(gang);
  return changed;
}

}  // namespace stowage::scheduling
