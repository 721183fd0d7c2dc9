// AgentClient: calls the agents in members' pods over HTTP, at the addresses of the pods. Each call
// has a token by which the agent recognises the operator (docs/reference/hooks.md). Thread safety:
// any thread. Each call blocks its caller for at most the hook's timeout, and while it waits for a
// token. HookLimiter limits the number of concurrent calls; calls for roles have a limit of their
// own. Ownership: tokens, clock and metrics outlive it.
#pragma once

#include <cstdint>
#include <stop_token>
#include <string>

#include "base/clock.h"
#include "base/metric_sink.h"
#include "base/status.h"
#include "cmd/operator/hooks/hook_limiter.h"
#include "cmd/operator/hooks/hook_tokens.h"
#include "kubeapi/stowage/hooks.h"
#include "statefulgroup/ports.h"

namespace stowage::operator_cmd {

class AgentClient final : public statefulgroup::HookCaller {
 public:
  AgentClient(HookTokens& tokens, HookLimiter::Limits asking, HookLimiter::Limits probing,
              base::MetricSink& metrics, base::Clock& clock, std::stop_token stop);

  statefulgroup::HookAnswer ask(const statefulgroup::HookRequest& request) override;
  enum class Probe : std::uint8_t {
    kPlain,
    kHeld,       // a long poll: stowage-agent answers on a role change, or after a moment
    kUnlimited,  // bypasses HookLimiter, because the caller limits these calls
  };
  // Fails without calling the agent if too many calls are running (kResourceExhausted) or there is
  // no token (kUnauthorized). kTimeout and kUnavailable mean that the agent did not respond, and
  // other codes that its response was invalid.
  base::Result<kubeapi::hooks::Role> role(const kubeapi::MemberPod& pod,
                                          const kubeapi::group::Hook& hook,
                                          Probe probe = Probe::kPlain);

 private:
  statefulgroup::HookAnswer askNow(const statefulgroup::HookRequest& request);
  struct Exchange {
    int status = 0;
    std::string body;
  };
  // Sends a GET if `body` is empty, and a POST otherwise. `turns` may be null.
  base::Result<Exchange> exchange(HookLimiter* turns, const kubeapi::MemberPod& pod,
                                  const kubeapi::group::Hook& hook, const std::string& path,
                                  std::string body);

  HookTokens& tokens_;
  HookLimiter asking_;
  HookLimiter probing_;
  base::MetricSink& metrics_;
  base::Clock& clock_;
  const std::stop_token stop_;
};

}  // namespace stowage::operator_cmd
