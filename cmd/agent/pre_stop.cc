#include "cmd/agent/pre_stop.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstring>

#include "base/parse_number.h"
#include "base/text.h"
#include "cmd/agent/http_client.h"
#include "cmd/agent/variables.h"
#include "hookserver/handover.h"
#include "k8sclient/config/bounded_json.h"
#include "program/process.h"

namespace stowage::agent {

namespace {

using hookserver::Handover;

constexpr base::Duration kHandoverPoll = std::chrono::milliseconds(100);
constexpr base::Duration kHandoverCallTimeout = std::chrono::seconds(3);
// Stop waiting if the operator has not requested a switchover within this time. In that case the
// operator is down, no other member can take over, or the kubelet is only restarting the container.
constexpr base::Duration kUntilSwitchover = std::chrono::seconds(10);
// The hook waits this long after the switchover, so that the leader's Service points to the new
// leader before this member closes its client connections.
constexpr base::Duration kLinger = std::chrono::seconds(1);
// The hook waits for this fixed time if the agent does not report the progress of a handover.
constexpr base::Duration kBlindWait = std::chrono::seconds(5);

class HandoverWait {
 public:
  HandoverWait(const PodFiles& pod, PreStopSettings settings, std::string address,
               base::Duration timeout, base::Clock& clock)
      : settings_(std::move(settings)),
        address_(std::move(address)),
        labelled_role_(pod.text("role")),
        clock_(clock),
        deadline_(clock.now() + timeout) {}

  // Returns why the wait has ended.
  const char* wait() {
    base::SteadyTime heard = clock_.now();
    bool waited = false;
    for (; clock_.now() < deadline_; pause(kHandoverPoll)) {
      const auto handover = ask();
      if (handover) {
        const bool asked = handover->switchover != Handover::Switchover::kNone;
        if (asked) heard = clock_.now();
        if (handover->switchover != Handover::Switchover::kRunning &&
            !leads(handover->role.value_or(labelled_role_))) {
          if (!waited && !asked) return "this member does not lead";
          pause(kLinger);
          return "this member has given its role away";
        }
        waited = true;
      } else if (!waited) {
        return waitBlindly();
      } else if (handover.error().code() != base::Code::kTimeout) {
        return "the agent has stopped answering";
      }
      if (clock_.now() - heard >= kUntilSwitchover) return "the operator asks for no switchover";
    }
    return "the switchover has not ended in time";
  }

 private:
  [[nodiscard]] bool leads(const std::string& role) const {
    const auto& roles = settings_.leader_roles;
    return std::find(roles.begin(), roles.end(), role) != roles.end();
  }

  void pause(base::Duration duration) {
    clock_.sleepUntil(std::min(clock_.now() + duration, deadline_), {});
  }

  base::Result<Handover> ask() {
    if (settings_.port == 0) return base::fail(base::Code::kUnsupported, "no HTTP");
    // Skip certificate verification: the agent's certificate is self-signed, and the request goes
    // to this pod's own IP address.
    const HttpTarget agent{urlOfHost(settings_.scheme, address_, std::to_string(settings_.port)) +
                               std::string(hookserver::kHandoverPath),
                           {},
                           true};
    const auto response =
        sendRequest(agent, {}, std::min(kHandoverCallTimeout, deadline_ - clock_.now()), {});
    if (!response) return base::fail(response.error());
    auto handover = hookserver::decodeHandover(response->body);
    if (response->status == 200 && handover) return std::move(*handover);
    return base::fail(base::Code::kUnsupported, "the agent does not know the path");
  }

  const char* waitBlindly() {
    if (!leads(labelled_role_)) return "this member does not lead";
    pause(kBlindWait);
    return "the agent does not report handovers, and the fixed time is over";
  }

  const PreStopSettings settings_;
  const std::string address_;
  const std::string labelled_role_;
  base::Clock& clock_;
  const base::SteadyTime deadline_;
};

// Returns why the wait has ended.
std::string waitForHandover(const Options& options, const std::string& address,
                            base::Clock& clock) {
  const PodFiles pod(options.pod_dir);
  const auto settings = pod.settings();
  if (!settings) return settings.error().message();
  if (settings->pre_stop.leader_roles.empty()) return "the group has no switchover";
  if (!pod.text("stopping").empty()) return "the operator stops the whole group";
  if (base::parseNumber<int>(pod.text("replicas")).value_or(2) < 2)
    return "this member is alone in its shard";
  return HandoverWait(pod, settings->pre_stop, address,
                      std::chrono::seconds(options.timeout_seconds), clock)
      .wait();
}

// Runs the user's httpGet preStop hook. Like the kubelet, it treats any status code as success and
// does not verify the certificate. It needs no short timeout, because the kubelet ends the hook
// when the grace period expires.
base::Status sendHttpGet(const std::string& json, const std::string& address) {
  const nlohmann::json get = k8sclient::parseBoundedJson(json);
  k8sclient::HttpRequest request;
  std::string url;
  try {
    const std::string host = get.value("host", "");
    const std::string path = get.value("path", "");
    url = urlOfHost(base::lowerCase(get.value("scheme", "http")), host.empty() ? address : host,
                    get.value("port", "")) +
          (path.starts_with('/') ? path : "/" + path);
    for (const auto& header : get.value("httpHeaders", nlohmann::json::array()))
      request.headers.emplace_back(header.value("name", ""), header.value("value", ""));
  } catch (const nlohmann::json::exception& error) {
    return base::invalid(fmt::format("--then-http-get: {}", error.what()));
  }
  const auto response =
      sendRequest({url, {}, true}, std::move(request), std::chrono::hours(24), {});
  return response ? base::Status() : response.error().withPrefix("the container's httpGet hook");
}

int becomeCommand(std::vector<std::string> command) {
  std::vector<char*> words;
  for (std::string& word : command) words.push_back(word.data());
  words.push_back(nullptr);
  std::signal(SIGPIPE, SIG_DFL);
  ::execvp(words.front(), words.data());
  return program::complain(
      kProgram, fmt::format("cannot start {}: {}", command.front(), std::strerror(errno)), 1);
}

}  // namespace

int preStop(const Options& options) {
  std::signal(SIGPIPE, SIG_IGN);
  base::SystemClock clock;
  const std::string address = valueOf(ownVariables(), "STOWAGE_POD_IP");
  // The user's original preStop hook runs regardless of why the wait has ended.
  program::complain(kProgram, waitForHandover(options, address, clock), 0);
  if (!options.then_command.empty()) return becomeCommand(options.then_command);
  clock.sleepFor(std::chrono::seconds(options.then_sleep_seconds), {});
  if (options.then_http_get.empty()) return 0;
  const base::Status sent = sendHttpGet(options.then_http_get, address);
  return sent.ok() ? 0 : program::complain(kProgram, sent.message(), 1);
}

}  // namespace stowage::agent
