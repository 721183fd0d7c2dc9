#include "cmd/operator/hooks/role_prober.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/log.h"
#include "cmd/operator/namespace_of_key.h"

namespace stowage::operator_cmd {

using controlloop::ReconcileResult;
using kubeapi::group::RoleSource;
using statefulgroup::ObservedRole;

namespace {

// A pod that does not answer holds up one of them for the hook's timeout.
constexpr int kWorkers = 8;
static_assert(RoleProber::kTurns.slow == kWorkers / 2);
// When HookLimiter allows no call now, the pod is tried again after this: short for pods that share
// a namespace with a slow one, and long for the processor.
constexpr base::Duration kNextTurn = std::chrono::milliseconds(100);
// While a shard waits for a leader.
constexpr base::Duration kShortestPause = std::chrono::milliseconds(200);
constexpr int kPausesPerWait = 25;

constexpr std::array<const char*, 4> kReasons = {"token", "timeout", "unreachable", "answer"};

std::size_t reasonOf(base::Code code) {
  if (code == base::Code::kUnauthorized) return 0;
  if (code == base::Code::kTimeout) return 1;
  return code == base::Code::kUnavailable ? 2 : 3;
}

controlloop::ControlLoopOptions loopOptions() {
  controlloop::ControlLoopOptions options;
  options.name = "roleprobe";
  options.workers = kWorkers;
  options.resync = base::Duration::zero();
  options.tenant_of = namespaceOfKey;
  return options;
}

}  // namespace

RoleProber::RoleProber(AgentClient& agents, Lookup lookup, Changed changed, base::Clock& clock,
                       std::uint64_t seed, base::MetricSink& metrics)
    : agents_(agents),
      lookup_(std::move(lookup)),
      changed_(std::move(changed)),
      clock_(clock),
      durations_(metrics.histogram("stowage_role_probe_duration_seconds",
                                   "Duration of role probes, with and without an answer.", {},
                                   base::exponentialBuckets(0.001, 2, 15))),
      loop_(
          loopOptions(),
          [this](const std::string& key, const std::stop_token& /*stop*/) { return probe(key); },
          {}, clock, seed, metrics) {
  for (std::size_t i = 0; i < kReasons.size(); ++i)
    failures_[i] =
        &metrics.counter("stowage_role_probe_failures_total",
                         "Role probes without a usable answer, by reason: token (the operator had "
                         "none), timeout, unreachable or answer (not a role).",
                         {{"reason", kReasons.at(i)}});
}

std::optional<ObservedRole> RoleProber::roleOf(const base::Symbol& uid) const {
  const base::MutexLock lock(mutex_);
  const auto key = by_uid_.find(uid);
  if (key == by_uid_.end()) return std::nullopt;
  const Known& known = known_.at(key->second);
  return known.answered || known.role.unanswered ? std::optional(known.role) : std::nullopt;
}

void RoleProber::forget(const std::string& pod_key) {
  const base::MutexLock lock(mutex_);
  const auto found = known_.find(pod_key);
  if (found == known_.end()) return;
  by_uid_.erase(found->second.uid);
  known_.erase(found);
}

void RoleProber::add(const std::string& pod_key) {
  {
    const base::MutexLock lock(mutex_);
    if (const auto found = known_.find(pod_key); found != known_.end())
      found->second.hurried_since.reset();
  }
  loop_.add(pod_key);
}

// One answer with an earlier term may be late. If such answers go on, the member was reset. Systems
// tell no term or no role while a member is demoted: those answers count at once.
void RoleProber::keepAnswer(Known& known, const kubeapi::hooks::Role& answer,
                            std::int32_t threshold) {
  known.failures = 0;
  known.last_failure.reset();
  known.answered = true;
  known.role.unanswered = false;
  known.role.error.clear();
  const bool lower = answer.term != 0 && answer.term < known.role.term;
  known.lower_terms = lower ? known.lower_terms + 1 : 0;
  const bool doubtful = lower && known.lower_terms < threshold;
  if (!doubtful || answer.role.empty()) known.role.role = answer.role;
  if (!doubtful && answer.term != 0) known.role.term = answer.term;
}

void RoleProber::keepFailure(Known& known, const Subject& subject, const base::Status& error) {
  const kubeapi::group::RoleProbe& rules = subject.group->spec.role_probe;
  // More probes than the spec asks for do not shorten the time that an agent may fail.
  if (subject.awaits_leader && known.last_failure &&
      clock_.now() - *known.last_failure < std::chrono::seconds(rules.period_seconds))
    return;
  known.last_failure = clock_.now();
  if (++known.failures < rules.failure_threshold) return;
  known.role.role = {};
  // The first one stays: texts that differ would write the status at every probe.
  if (known.role.error.empty()) known.role.error = error.message();
  // An operator that has never had a token knows nothing against the labels.
  if (!known.answered && error.code() != base::Code::kUnauthorized) known.role.unanswered = true;
  // Logged once each time that an agent stops answering.
  if (known.failures == rules.failure_threshold)
    base::log().warn("a member does not report its role",
                     {{"pod", kubeapi::objectKey(subject.pod->meta)}, {"error", error.message()}});
}

bool RoleProber::keep(const std::string& pod_key, const Subject& subject,
                      const base::Result<kubeapi::hooks::Role>& answer) {
  const base::MutexLock lock(mutex_);
  Known& known = known_[pod_key];
  if (const base::Symbol& uid = subject.pod->meta.uid; !(known.uid == uid)) {
    by_uid_.erase(known.uid);
    known = {};
    known.uid = uid;
    by_uid_[uid] = pod_key;
  }
  const ObservedRole before = known.role;
  const bool answered = known.answered;
  if (answer) {
    keepAnswer(known, *answer, subject.group->spec.role_probe.failure_threshold);
  } else {
    keepFailure(known, subject, answer.error());
  }
  return answered != known.answered || !(before.role == known.role.role) ||
         before.term != known.role.term || before.unanswered != known.role.unanswered ||
         before.error != known.role.error;
}

// Clients wait for the next leader's label. The pause grows with the wait, since a shard may have
// no leader for long.
base::Duration RoleProber::untilNextProbe(const std::string& pod_key, const Subject& subject) {
  const base::Duration period = std::chrono::seconds(subject.group->spec.role_probe.period_seconds);
  const base::MutexLock lock(mutex_);
  std::optional<base::SteadyTime>& since = known_[pod_key].hurried_since;
  if (!subject.awaits_leader) {
    since.reset();
    return period;
  }
  if (!since) since = clock_.now();
  return std::min(
      std::max<base::Duration>((clock_.now() - *since) / kPausesPerWait, kShortestPause), period);
}

ReconcileResult RoleProber::probe(const std::string& pod_key) {
  const Subject subject = lookup_(pod_key);
  if (subject.pod == nullptr || subject.group == nullptr ||
      subject.group->spec.role_probe.source != RoleSource::kHttp ||
      !subject.group->spec.role_probe.http) {
    forget(pod_key);
    return {};
  }
  const kubeapi::group::RoleProbe& rules = subject.group->spec.role_probe;
  if (subject.pod->ip.empty() || subject.pod->phase != "Running")
    return {ReconcileResult::Kind::kRequeueAfter, std::chrono::seconds(rules.period_seconds), {}};
  const base::SteadyTime begin = clock_.now();
  const auto answer = agents_.role(*subject.pod, *rules.http);
  if (!answer && answer.error().code() == base::Code::kResourceExhausted)
    return {ReconcileResult::Kind::kRequeueAfter, kNextTurn, {}};  // the agent was not asked
  durations_.observe(base::inSeconds(clock_.now() - begin));
  if (!answer) failures_.at(reasonOf(answer.error().code()))->increment();
  if (keep(pod_key, subject, answer)) changed_(kubeapi::objectKey(subject.group->meta));
  return {ReconcileResult::Kind::kRequeueAfter, untilNextProbe(pod_key, subject), {}};
}

}  // namespace stowage::operator_cmd
