#include "scheduling/cycle/group_status.h"

#include <algorithm>

#include "base/log.h"
#include "base/utf8.h"

namespace stowage::scheduling {
namespace {

constexpr base::Duration kStatusRetry = std::chrono::seconds(10);
constexpr std::size_t kLongestGroupMessage = 32768;  // the API server's limit

// Volcano's controllers create no pods while the phase is Pending. Waiting pods hold nothing here,
// and autoscalers and preemption need them, so every group is Inqueue at once.
std::optional<SetGroupPhase> nextPhase(const Group& group) {
  const std::string_view phase = group.object->phase.view();
  if (group.started() && phase != "Running") return SetGroupPhase{"Running"};
  if (phase.empty() || phase == "Pending") return SetGroupPhase{"Inqueue"};
  return std::nullopt;
}

}  // namespace

GroupStatus::GroupStatus(Context& context, base::MetricSink& metrics) : context_(context) {
  std::size_t i = 0;
  for (const char* state : {"waiting", "partial", "scheduled"}) {
    gauges_.at(i++) =
        &metrics.gauge("stowage_scheduler_pod_groups",
                       "Pod groups by state: waiting (no member has a node), partial (fewer than "
                       "the minimum have one, and others wait) or scheduled.",
                       {{"state", state}});
  }
}

bool GroupStatus::hasProfile(std::string_view name) const {
  return std::ranges::any_of(context_.profiles, [&](const auto& profile) {
    return !profile->retired() && profile->schedulerName() == name;
  });
}

bool GroupStatus::isOurs(const Group& group) const {
  return !group.members.empty() &&
         hasProfile(group.members.begin()->second->spec.scheduler_name.view());
}

void GroupStatus::writeAt(const GroupKey& key, base::SteadyTime due) {
  due_[key] = due;
  next_due_ = std::min(next_due_, due);
}

void GroupStatus::changed(const GroupKey& key) {
  if (key.api != GroupApi::kKubernetes && key.api != GroupApi::kVolcano) return;
  const Group* group = context_.cache.groups().find(key);
  if (group == nullptr || group->object == nullptr) {
    known_.erase(key);
    due_.erase(key);
  } else if (context_.ports.writer != nullptr) {
    writeAt(key, context_.clock.now());
  }
}

void GroupStatus::failed(const Group& group, std::string_view reason, const std::string& message) {
  if (group.key.api != GroupApi::kKubernetes || group.object == nullptr) return;
  Known& known = known_[group.key];
  known.failed_uid = group.object->meta.uid;
  known.reason = reason;
  known.message = base::utf8Prefix(message, kLongestGroupMessage);
  changed(group.key);
}

// nullopt: the condition is as it should be. Once it is True, it stays.
std::optional<SetGroupCondition> GroupStatus::conditionOf(const Group& group,
                                                          const Known& known) const {
  static const Symbol type("PodGroupInitiallyScheduled");
  const kubeapi::ObjectMeta& meta = group.object->meta;
  const kubeapi::Condition* old = kubeapi::findCondition(group.object->conditions, type);
  if (old != nullptr && old->status.view() == "True") return std::nullopt;
  const base::WallTime now = context_.clock.wallNow();
  if (group.started() && isOurs(group))
    return SetGroupCondition{{type, "True", "Scheduled", "", now, meta.generation}};
  if (known.failed_uid != meta.uid || known.reason.empty()) return std::nullopt;
  if (old != nullptr && old->reason == known.reason &&
      old->observed_generation == meta.generation &&
      // Two schedulers word the refusal of a mixed group differently, and must not take turns.
      (old->message == known.message || (old->message.find("schedulerName") != std::string::npos &&
                                         known.message.find("schedulerName") != std::string::npos)))
    return std::nullopt;
  const auto since = old == nullptr ? now : old->last_transition_time.value_or(now);
  return SetGroupCondition{{type, "False", known.reason, known.message, since, meta.generation}};
}

// False: the writer is full.
bool GroupStatus::write(const Group& group) {
  const kubeapi::ObjectMeta& meta = group.object->meta;
  Known& known = known_[group.key];
  if (known.sent_for == meta.resource_version) return true;
  ObjectWrite write;
  if (group.key.api == GroupApi::kKubernetes) {
    auto condition = conditionOf(group, known);
    if (!condition) return true;
    write.change = *std::move(condition);
  } else {
    // A PodGroup names no scheduler. Without this profile, the real Volcano may own it.
    auto phase = nextPhase(group);
    if (!phase || !hasProfile("volcano")) return true;
    write.change = *std::move(phase);
  }
  write.plugin = kPlugin;
  write.pod.uid = meta.uid;
  write.ns = meta.ns;
  write.name = meta.name;
  write.resource_version = meta.resource_version;
  if (!context_.ports.writer->write(write)) return false;
  known.sent_for = meta.resource_version;
  return true;
}

void GroupStatus::flush() {
  const base::SteadyTime now = context_.clock.now();
  if (now < next_due_) return;
  next_due_ = base::SteadyTime::max();
  for (const auto& [key, due] : std::exchange(due_, {})) {
    if (due > now) {
      writeAt(key, due);
    } else if (!write(*context_.cache.groups().find(key))) {
      writeAt(key, now + kStatusRetry);
    }
  }
}

void GroupStatus::written(const ObjectWriteAnswer& answer) {
  const ObjectWrite& write = answer.write;
  const bool volcano = std::holds_alternative<SetGroupPhase>(write.change);
  const GroupKey key{volcano ? GroupApi::kVolcano : GroupApi::kKubernetes, write.ns, write.name};
  const auto found = known_.find(key);
  if (answer.error.empty() || found == known_.end() ||
      found->second.sent_for != write.resource_version)
    return;
  base::log().warn(
      "could not write the status of a pod group",
      {{"podGroup", write.ns.str() + "/" + write.name.str()}, {"error", answer.error}});
  found->second.sent_for.reset();
  if (!due_.contains(key)) writeAt(key, context_.clock.now() + kStatusRetry);
}

void GroupStatus::reportGauges(bool leading) {
  std::array<double, 3> counts{};
  for (const auto& [key, group] : context_.cache.groups().all()) {
    if (!leading || !isOurs(group)) continue;
    const bool partial = group.partial() && group.members.size() > group.bound;
    ++counts.at(group.bound == 0 ? 0 : partial ? 1 : 2);
  }
  for (std::size_t i = 0; i < counts.size(); ++i) gauges_.at(i)->set(counts.at(i));
}

}  // namespace stowage::scheduling
