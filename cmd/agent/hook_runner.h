// HookRunner handles the operator's HTTP calls by running the hooks that are configured for this
// pod.
//
// The `role` hook runs synchronously. All other hooks run in the background: a call waits briefly
// for the result, and returns 202 if the hook is still running.
//
// `join`, `leave` and `removeShard` run one at a time, and do not start during a `switchover`. A
// `switchover` does not wait for those three hooks, because its pod may be about to stop. Once one
// of these four hooks has succeeded, it does not run again for the same operation.
//
// A failure of any hook, and any result of `preDisruption` or `postRestart`, is returned only once.
// The next call runs the hook again.
//
// HookRunner is thread safe. `steps` and `clock` must outlive it. The destructor cancels the hooks
// that are still running.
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
  // The state of the most recent run in a lane. A lane is a set of hooks that run one at a time.
  struct Run {
    std::string key;
    std::string hook;
    bool running = false;
    std::optional<hookserver::Reply> result;  // This is cleared once a call has returned it.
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
  std::string role_failure_ GUARDED_BY(mutex_);  // The last logged failure of the role hook.
  FinishedOperations finished_ GUARDED_BY(mutex_);
  // This must be the last member, because its threads use the other members until they are joined.
  std::array<Run, 4> runs_ GUARDED_BY(mutex_);
};

}  // namespace stowage::agent
