// HookRunner: answers the operator's calls by running the pod's hooks.
//
// `role` runs during the call. The other hooks run in the background: a call waits briefly, and
// then answers 202. `join`, `leave` and `removeShard` run one at a time, and do not start during a
// `switchover`. A `switchover` does not wait for them, because its pod may be about to stop. None
// of these four runs again once its operation has succeeded.
//
// A failure, or the result of `preDisruption` or `postRestart`, is reported to only one call. The
// next call runs the hook again.
//
// HookRunner is thread safe. `steps` and `clock` must outlive it. Destroying it ends the hooks that
// run in the background.
#pragma once

#include <array>
#include <atomic>
#include <condition_variable>
#include <cstdint>
#include <optional>
#include <string>
#include <thread>

#include "base/mutex.h"
#include "cmd/agent/finished_operations.h"
#include "cmd/agent/steps.h"
#include "hookserver/hook_server.h"

namespace stowage::agent {

struct Verb {
  const char* path;  // The name in the hooks protocol.
  const char* hook;  // The name in spec.agent.
  enum Lane : std::uint8_t { kSwitchover, kChange, kGateBefore, kGateAfter } lane;
};
inline constexpr std::array<Verb, 6> kVerbs = {
    {{"switchover", "switchover", Verb::kSwitchover},
     {"join", "join", Verb::kChange},
     {"leave", "leave", Verb::kChange},
     {"remove-shard", "removeShard", Verb::kChange},
     {"pre-disruption", "preDisruption", Verb::kGateBefore},
     {"post-restart", "postRestart", Verb::kGateAfter}}};

class HookRunner {
 public:
  HookRunner(PodFiles pod, Variables own, FinishedOperations finished, StepRunner& steps,
             base::Clock& clock);

  base::Result<kubeapi::hooks::Role> role(const std::stop_token& stop);
  hookserver::Reply answer(const Verb& verb, const kubeapi::hooks::Request& request);
  bool switchoverRuns();

 private:
  // The last run in a lane, which is a group of hooks that run one at a time.
  struct Run {
    std::string key;
    std::string hook;
    bool running = false;
    std::optional<hookserver::Reply> result;  // It is kept until a call has reported it.
    std::string last_failure;                 // The last failure for the same key.
    base::SteadyTime ended;
    std::jthread thread;
  };

  hookserver::Reply runOrReport(const Verb& verb, const kubeapi::hooks::Request& request);
  void start(const Verb& verb, const std::string& key, Hook hook, Variables variables)
      REQUIRES(mutex_);
  base::Result<StepOutput> execute(const Hook& hook, const Variables& variables,
                                   const std::stop_token& stop);
  void finish(const Verb& verb, const base::Result<StepOutput>& result);

  const PodFiles pod_;
  const Variables own_;
  StepRunner& steps_;
  base::Clock& clock_;
  std::atomic<std::int64_t> last_term_ = 0;
  base::Mutex mutex_;
  std::condition_variable_any ended_;
  std::string role_failure_ GUARDED_BY(mutex_);  // The last failure that was logged.
  FinishedOperations finished_ GUARDED_BY(mutex_);
  // This is the last member, because its threads use the others until they are joined.
  std::array<Run, 4> runs_ GUARDED_BY(mutex_);
};

}  // namespace stowage::agent
