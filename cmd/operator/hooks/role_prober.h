// RoleProber: asks the agents of all members whose group has a role probe by HTTP for their roles,
// and keeps the answers by pod uid. While a shard waits for a leader it asks often, and then less
// and less often. Thread safety: start() and stop() from one owner; the rest from any thread.
// Ownership: agents, clock and metrics outlive it.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "base/clock.h"
#include "base/metric_sink.h"
#include "base/mutex.h"
#include "cmd/operator/hooks/agent_client.h"
#include "cmd/operator/hooks/hook_limiter.h"
#include "controlloop/control_loop.h"
#include "kubeapi/stowage/member_pod.h"
#include "kubeapi/stowage/stateful_group.h"
#include "statefulgroup/observed.h"

namespace stowage::operator_cmd {

class RoleProber {
 public:
  // Of its workers, for the agents that it asks: some are there for those that answer.
  static constexpr HookLimiter::Limits kTurns{6, 4, 2};

  struct Subject {
    kubeapi::MemberPodPtr pod;
    kubeapi::StatefulGroupPtr group;
    bool awaits_leader = false;  // a role in the pod's shard is about to change
  };
  // The pod with that key ("ns/name") and its group; either may be null.
  using Lookup = std::function<Subject(const std::string& pod_key)>;
  // Gets the key "ns/name" of a group when the role of a member has changed.
  using Changed = std::function<void(const std::string& group_key)>;

  RoleProber(AgentClient& agents, Lookup lookup, Changed changed, base::Clock& clock,
             std::uint64_t seed, base::MetricSink& metrics);

  void start() { loop_.start(); }
  void stop() { loop_.stop(); }
  // The pod is new or has changed: its agent is asked soon, if the group has a role probe.
  void add(const std::string& pod_key);

  // Whether agents are being asked or wait for it.
  [[nodiscard]] bool busy() { return loop_.queue().working() > 0 || loop_.queue().depth() > 0; }

  // The last role that the pod with that uid reported; empty after failureThreshold failed probes.
  // nullopt: nothing is known yet.
  [[nodiscard]] std::optional<statefulgroup::ObservedRole> roleOf(const base::Symbol& uid) const;

 private:
  struct Known {
    base::Symbol uid;
    statefulgroup::ObservedRole role;
    int failures = 0;     // in a row
    int lower_terms = 0;  // answers in a row
    bool answered = false;
    std::optional<base::SteadyTime> last_failure;  // that was counted
    std::optional<base::SteadyTime> hurried_since;
  };
  controlloop::ReconcileResult probe(const std::string& pod_key);
  // True: the role has changed.
  bool keep(const std::string& pod_key, const Subject& subject,
            const base::Result<kubeapi::hooks::Role>& answer);
  static void keepAnswer(Known& known, const kubeapi::hooks::Role& answer, std::int32_t threshold);
  void keepFailure(Known& known, const Subject& subject, const base::Status& error);
  base::Duration untilNextProbe(const std::string& pod_key, const Subject& subject);
  void forget(const std::string& pod_key);

  AgentClient& agents_;
  const Lookup lookup_;
  const Changed changed_;
  base::Clock& clock_;
  std::array<base::Counter*, 4> failures_{};  // by reason
  base::Histogram& durations_;
  mutable base::Mutex mutex_;
  std::map<std::string, Known> known_ GUARDED_BY(mutex_);  // by pod key
  std::map<base::Symbol, std::string> by_uid_ GUARDED_BY(mutex_);
  controlloop::ControlLoop loop_;
};

}  // namespace stowage::operator_cmd
