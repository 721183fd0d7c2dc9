#include "cmd/agent/hook_runner.h"

#include <fmt/format.h>

#include <system_error>
#include <utility>

#include "base/log.h"
#include "base/one_line.h"
#include "base/text.h"
#include "kubeapi/stowage/member_problem.h"

namespace stowage::agent {

using kubeapi::hooks::Verdict;

namespace {

// The wait is below one second, because the operator treats longer calls as slow.
constexpr base::Duration kWaitInCall = std::chrono::milliseconds(750);
// A switchover call returns quickly, because the operator can update the leader's role label only
// between calls.
constexpr base::Duration kWaitInSwitchover = std::chrono::milliseconds(50);
// The operator repeats its call after five seconds, so a result that is older than this is stale.
constexpr base::Duration kResultLifetime = std::chrono::seconds(15);

// Returns the last line of a successful hook's output if that line reports a problem. The rest of
// the output is not sent to the operator, because it may contain arbitrary data.
std::string reportedProblem(const StepOutput& output) {
  constexpr std::size_t kLongest = 500;
  const std::string_view text = base::trimmed(output.text);
  const std::string_view last_line = text.substr(text.rfind('\n') + 1);
  return kubeapi::hooks::problemIn(last_line) ? base::oneLine(last_line, kLongest) : std::string();
}

}  // namespace

HookRunner::HookRunner(PodFiles pod, Variables own, FinishedOperations finished, StepRunner& steps,
                       base::Clock& clock)
    : pod_(std::move(pod)),
      own_(std::move(own)),
      steps_(steps),
      clock_(clock),
      finished_(std::move(finished)) {}

base::Result<kubeapi::hooks::Role> HookRunner::role(const std::stop_token& stop) {
  const auto settings = pod_.settings();
  if (!settings) return base::fail(settings.error());
  const auto found = settings->hooks.find("role");
  if (found == settings->hooks.end())
    return base::fail(base::invalid("agent.role has not reached this pod yet"));
  const Hook& hook = found->second;
  Variables variables = own_;
  variables["STOWAGE_HOOK"] = "role";
  auto role =
      steps_.run(hook.step, variables, clock_.now() + hook.timeout, stop)
          .and_then([&](const StepOutput& output) { return roleIn(output, hook, variables); });
  const std::string failure = role ? "" : role.error().message();
  {
    const base::MutexLock lock(mutex_);
    if (std::exchange(role_failure_, failure) != failure && !role)
      base::log().warn("a hook failed", {{"hook", "role"}, {"error", failure}});
  }
  if (!role) return role;
  // Reuse the last known term if the hook reports no term. Patroni, for example, omits the term
  // while it demotes a member.
  if (role->term == 0) {
    role->term = last_term_;
  } else {
    last_term_ = role->term;
  }
  return role;
}

hookserver::Reply HookRunner::answer(const Verb& verb, const kubeapi::hooks::Request& request) {
  hookserver::Reply reply = runOrReport(verb, request);
  reply.allows_switchover =
      std::string_view(verb.hook) == "removeShard" && reply.verdict == Verdict::kWorking;
  return reply;
}

hookserver::Reply HookRunner::runOrReport(const Verb& verb,
                                          const kubeapi::hooks::Request& request) {
  const std::string key =
      fmt::format("{} {} {}{}", verb.path, base::jsonString(request.pod),
                  base::jsonString(request.operation_id),
                  verb.lane == Verb::kGateBefore && request.leaving ? " leaving" : "");
  const auto settings = pod_.settings();
  base::MutexLock lock(mutex_);
  if (finished_.contains(key)) return {};
  Run& run = runs_.at(verb.lane);
  if (run.running && run.key != key)
    return {Verdict::kWorking, fmt::format("{} of another operation is still running", run.hook)};
  const bool has_result =
      run.key == key && run.result && clock_.now() - run.ended < kResultLifetime;
  if (!run.running && !has_result) {
    if (request.cancelled) return {Verdict::kRefused, "the hook is not running"};
    if (verb.lane == Verb::kChange && runs_.at(Verb::kSwitchover).running)
      return {Verdict::kWorking, "switchover is still running"};
    if (!settings) return {Verdict::kFailed, settings.error().message()};
    const auto hook = settings->hooks.find(verb.hook);
    if (hook == settings->hooks.end())
      return {Verdict::kWorking, fmt::format("agent.{} has not reached this pod yet", verb.hook)};
    start(verb, key, hook->second, withRequest(own_, request));
  }
  ended_.wait_for(lock, verb.lane == Verb::kSwitchover ? kWaitInSwitchover : kWaitInCall,
                  [&] { return !run.running || run.key != key; });
  if (finished_.contains(key)) return {};
  // There is no result if the hook is still running, or if a concurrent call has consumed it.
  if (run.key != key || !run.result) {
    const bool failed = run.key == key && !run.last_failure.empty();
    return {Verdict::kWorking,
            failed ? "the hook is running again after " + run.last_failure : "the hook is running"};
  }
  return *std::exchange(run.result, std::nullopt);
}

bool HookRunner::switchoverRuns() {
  const base::MutexLock lock(mutex_);
  return runs_.at(Verb::kSwitchover).running;
}

void HookRunner::start(const Verb& verb, const std::string& key, Hook hook, Variables variables) {
  variables["STOWAGE_HOOK"] = verb.hook;
  Run& run = runs_.at(verb.lane);
  if (run.key != key) run.last_failure.clear();
  run.key = key;
  run.hook = verb.hook;
  run.result.reset();
  try {
    // The assignment joins the previous run's thread. That cannot deadlock, because the thread has
    // already released the mutex and does not lock it again.
    run.thread = std::jthread([this, verb, hook = std::move(hook),
                               variables = std::move(variables)](const std::stop_token& stop) {
      finish(verb, execute(hook, variables, stop));
    });
    run.running = true;
  } catch (const std::system_error& error) {
    run.result = hookserver::Reply{Verdict::kRefused,
                                   fmt::format("no thread for the hook: {}", error.what())};
  }
}

base::Result<StepOutput> HookRunner::execute(const Hook& hook, const Variables& variables,
                                             const std::stop_token& stop) {
  const base::SteadyTime deadline = clock_.now() + hook.timeout;
  if (hook.unless) {
    const auto done = steps_.run(*hook.unless, variables, deadline, stop);
    if (done) return StepOutput();
    // If `unless` has timed out or was cancelled, do not start the main step, because it would be
    // killed at once.
    if (stop.stop_requested() || clock_.now() >= deadline)
      return base::fail(done.error().withPrefix("unless"));
  }
  return steps_.run(hook.step, variables, deadline, stop);
}

void HookRunner::finish(const Verb& verb, const base::Result<StepOutput>& result) {
  const base::MutexLock lock(mutex_);
  Run& run = runs_.at(verb.lane);
  run.last_failure = result ? std::string() : result.error().message();
  if (result) {
    base::log().info("a hook succeeded", {{"operation", run.key}});
  } else {
    base::log().warn("a hook failed", {{"operation", run.key}, {"error", run.last_failure}});
  }
  if (result && (verb.lane == Verb::kChange || verb.lane == Verb::kSwitchover)) {
    if (const base::Status saved = finished_.add(run.key); !saved.ok()) {
      base::log().error("the hook may run again after a restart of the agent",
                        {{"operation", run.key}, {"error", saved.message()}});
    }
  }
  run.running = false;
  run.result = result ? hookserver::Reply{Verdict::kDone, reportedProblem(*result)}
                      : hookserver::Reply{Verdict::kRefused, run.last_failure};
  run.ended = clock_.now();
  ended_.notify_all();
}

}  // namespace stowage::agent
