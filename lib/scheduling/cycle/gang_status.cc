#include "scheduling/cycle/gang_status.h"

#include <algorithm>

#include "base/log.h"
#include "base/utf8.h"
#include "scheduling/algorithm/gangs/gang_quota.h"
#include "scheduling/cycle/gang_holds.h"

namespace stowage::scheduling {
namespace {

constexpr base::Duration kStatusRetry = std::chrono::seconds(10);
constexpr std::size_t kLongestGangMessage = 32768;  // the API server's limit

constexpr base::Duration kQuotaDelay = std::chrono::milliseconds(500);

void eraseIn(std::map<Symbol, std::set<GangKey>>& by_namespace, const GangKey& key) {
  const auto found = by_namespace.find(key.ns);
  if (found != by_namespace.end() && found->second.erase(key) > 0 && found->second.empty())
    by_namespace.erase(found);
}

}  // namespace

GangStatus::GangStatus(Context& context, base::MetricSink& metrics) : context_(context) {
  std::size_t i = 0;
  for (const char* state : {"waiting", "partial", "scheduled"}) {
    gauges_.at(i++) =
        &metrics.gauge("stowage_scheduler_pod_groups",
                       "Pod groups by state: waiting (no member has a node), partial (fewer than "
                       "the minimum have one, and others wait) or scheduled.",
                       {{"state", state}});
  }
}

bool GangStatus::hasProfile(std::string_view name) const {
  return std::ranges::any_of(context_.profiles, [&](const auto& profile) {
    return !profile->retired() && profile->schedulerName() == name;
  });
}

void GangStatus::writeAt(const GangKey& key, base::SteadyTime due) {
  due_[key] = due;
  next_due_ = std::min(next_due_, due);
}

void GangStatus::changed(const GangKey& key) {
  const Gang* gang = context_.cache.gangs().find(key);
  if (gang == nullptr || gang->object == nullptr) {
    known_.erase(key);
    due_.erase(key);
    eraseIn(kept_pending_, key);
    eraseIn(admitted_, key);
  } else if (context_.ports.writer != nullptr &&
             gang->spec.rules.writes != GangRules::Status::kNone) {
    writeAt(key, context_.clock.now());
  }
}

// A quota changes with every pod, so the delay batches several changes into one check.
void GangStatus::quotaChanged(const Symbol& ns) {
  const auto found = kept_pending_.find(ns);
  if (found == kept_pending_.end()) return;
  const base::SteadyTime due = context_.clock.now() + kQuotaDelay;
  for (const GangKey& key : found->second) {
    if (const auto at = due_.find(key); at == due_.end() || at->second > due) writeAt(key, due);
  }
}

Amounts GangStatus::promisedIn(const Symbol& ns) {
  Amounts promised;
  const auto found = admitted_.find(ns);
  if (found == admitted_.end()) return promised;
  const base::SteadyTime now = context_.clock.now();
  for (const GangKey& key : found->second) {
    if (now < known_[key].admitted_at.value_or(now) + context_.options.gangs.hold_timeout)
      add(promised, stillToCome(*context_.cache.gangs().find(key)));
  }
  return promised;
}

// Returns the phase to write, if any. Volcano's controllers create no pods while the phase is
// Pending. Unscheduled pods occupy no nodes, and autoscalers and preemption need them to exist.
// They do use quota, so only a lack of quota keeps a gang Pending.
std::optional<SetGangPhase> GangStatus::phaseOf(const Gang& gang, Known& known) {
  const std::string_view phase = gang.object->phase.view();
  const GangKey& key = gang.key;
  const bool is_pending = (phase.empty() || phase == "Pending") && !gang.started();
  eraseIn(kept_pending_, key);
  eraseIn(admitted_, key);
  // Once all pods of a gang have ended, such as a lone Spark driver, no more are expected.
  known.has_had_a_pod |= !gang.members.empty();
  const bool is_over = known.has_had_its_pods || (known.has_had_a_pod && gang.members.empty());
  const Amounts to_come = is_over ? Amounts() : stillToCome(gang);
  known.has_had_its_pods = to_come.empty();
  if (is_pending && !known.admitted_at && !context_.cache.gangs().quotasIn(key.ns).empty()) {
    std::string why = whyOverQuota(context_.cache.gangs(), key.ns, to_come, promisedIn(key.ns));
    if (!why.empty()) {
      kept_pending_[key.ns].insert(key);
      // Check again later, because the quota that is set aside for other gangs expires.
      writeAt(key, context_.clock.now() + kStatusRetry);
      if (std::exchange(known.message, why) == why) return std::nullopt;
      return SetGangPhase{"Pending", std::move(why)};
    }
  }
  if (!known.admitted_at && (is_pending || phase == "Inqueue"))
    known.admitted_at = context_.clock.now();
  if (known.admitted_at && !to_come.empty()) admitted_[key.ns].insert(key);
  if (gang.started() && phase != "Running") return SetGangPhase{"Running"};
  return is_pending ? std::optional(SetGangPhase{"Inqueue"}) : std::nullopt;
}

void GangStatus::failed(const Gang& gang, std::string_view reason, const std::string& message) {
  if (gang.spec.rules.writes != GangRules::Status::kCondition || gang.object == nullptr) return;
  Known& known = known_[gang.key];
  known.failed_uid = gang.object->meta.uid;
  known.reason = reason;
  known.message = base::utf8Prefix(message, kLongestGangMessage);
  changed(gang.key);
}

// Returns the condition to write, or nullopt if it is up to date. A True condition never changes.
std::optional<SetGangCondition> GangStatus::conditionOf(const Gang& gang,
                                                        const Known& known) const {
  static const Symbol type("PodGroupInitiallyScheduled");
  const kubeapi::ObjectMeta& meta = gang.object->meta;
  const kubeapi::Condition* old = kubeapi::findCondition(gang.object->conditions, type);
  if (old != nullptr && old->status.view() == "True") return std::nullopt;
  const base::WallTime now = context_.clock.wallNow();
  if (gang.started() && profileOfGang(context_, gang) != nullptr)
    return SetGangCondition{{type, "True", "Scheduled", "", now, meta.generation}};
  if (known.failed_uid != meta.uid || known.reason.empty()) return std::nullopt;
  if (old != nullptr && old->reason == known.reason &&
      old->observed_generation == meta.generation &&
      // If members name different schedulers, each scheduler words its refusal differently. They
      // must not keep overwriting each other's message.
      (old->message == known.message || (old->message.find("schedulerName") != std::string::npos &&
                                         known.message.find("schedulerName") != std::string::npos)))
    return std::nullopt;
  const auto since = old == nullptr ? now : old->last_transition_time.value_or(now);
  return SetGangCondition{{type, "False", known.reason, known.message, since, meta.generation}};
}

// Writes the status if necessary. Returns false if the writer's queue is full.
bool GangStatus::write(const Gang& gang) {
  const kubeapi::ObjectMeta& meta = gang.object->meta;
  Known& known = known_[gang.key];
  if (std::exchange(known.uid, meta.uid) != meta.uid) {
    known.admitted_at.reset();
    known.has_had_its_pods = false;
  }
  if (known.sent_for == meta.resource_version) return true;
  ObjectWrite write;
  if (gang.spec.rules.writes == GangRules::Status::kCondition) {
    auto condition = conditionOf(gang, known);
    if (!condition) return true;
    write.change = *std::move(condition);
  } else {
    // A PodGroup names no scheduler. Without this profile, the real Volcano may own it.
    auto phase = hasProfile("volcano") ? phaseOf(gang, known) : std::nullopt;
    if (!phase) return true;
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

void GangStatus::flush() {
  const base::SteadyTime now = context_.clock.now();
  if (now < next_due_) return;
  next_due_ = base::SteadyTime::max();
  std::vector<const Gang*> gangs;
  for (const auto& [key, due] : std::exchange(due_, {})) {
    if (due > now) {
      writeAt(key, due);
    } else {
      gangs.push_back(context_.cache.gangs().find(key));
    }
  }
  // A quota goes to the gangs that are admitted already, and then to the oldest.
  std::ranges::sort(gangs, {}, [](const Gang* gang) {
    return std::tuple(gang->object->phase.view() != "Inqueue", gang->object->meta.creation_time,
                      gang->key);
  });
  for (const Gang* gang : gangs) {
    if (!write(*gang)) writeAt(gang->key, now + kStatusRetry);
  }
}

void GangStatus::written(const ObjectWriteAnswer& answer) {
  const ObjectWrite& write = answer.write;
  const bool volcano = std::holds_alternative<SetGangPhase>(write.change);
  const GangKey key{volcano ? GangApi::kVolcano : GangApi::kKubernetes, write.ns, write.name};
  const auto found = known_.find(key);
  if (answer.error.empty() || found == known_.end() ||
      found->second.sent_for != write.resource_version)
    return;
  base::log().warn(
      "could not write the status of a pod group",
      {{"podGroup", write.ns.str() + "/" + write.name.str()}, {"error", answer.error}});
  found->second.sent_for.reset();
  if (volcano) found->second.message.clear();
  if (!due_.contains(key)) writeAt(key, context_.clock.now() + kStatusRetry);
}

void GangStatus::reportGauges(bool leading) {
  std::array<double, 3> counts{};
  for (const auto& [key, gang] : context_.cache.gangs().all()) {
    if (!leading || key.superseded || profileOfGang(context_, gang) == nullptr) continue;
    const bool partial = gang.belowMinimum() && gang.members.size() > gang.bound;
    ++counts.at(gang.bound == 0 ? 0 : partial ? 1 : 2);
  }
  for (std::size_t i = 0; i < counts.size(); ++i) gauges_.at(i)->set(counts.at(i));
}

}  // namespace stowage::scheduling
