#include "cmd/kubectl-stowage/session.h"

#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <string_view>
#include <utility>

#include "base/log.h"
#include "base/metric_sink.h"
#include "base/one_line.h"
#include "cmd/kubectl-stowage/commands.h"
#include "cmd/kubectl-stowage/table.h"
#include "k8sclient/transport/cpprest_transport.h"
#include "program/cluster.h"

namespace stowage::kubectl {

base::Result<k8sclient::ClientConfig> Session::clientConfig() const {
  auto config = k8sclient::loadOverriddenConfig(connection_.kubeconfig,
                                                k8sclient::processEnvironment(), connection_);
  if (!config) return config;
  if (config->exec) config->exec->attended = true;
  base::log().debug("configuration read", {{"from", config->origin}});
  return config;
}

k8sclient::RestOptions Session::restOptions() const {
  constexpr int kShowsRequests = 6;  // kubectl also logs requests at -v=6 and above.
  k8sclient::RestOptions rest;
  rest.user_agent = k8sclient::userAgent("kubectl-stowage");
  rest.timeout = connection_.request_timeout;
  rest.untimed_login = true;
  rest.log_requests = connection_.verbosity >= kShowsRequests;
  return rest;
}

base::Result<k8sclient::ApiClient*> Session::connect() {
  if (api_ != nullptr) return api_.get();
  const auto config = clientConfig();
  if (!config) return base::fail(config.error());
  k8sclient::initializeCpprest(2, k8sclient::DefaultCertificates::kHideFromProcess);
  auto api = program::connect(*config, restOptions(), clock_, base::nullMetricSink());
  if (!api) return base::fail(api.error());
  if (connection_.ns.empty()) connection_.ns = config->ns;
  api_ = std::move(*api);
  return api_.get();
}

int Session::finish(int code) const {
  if (code != 0 || !connection_.warnings_as_errors || api_ == nullptr || !api_->wasWarned())
    return code;
  return complain("the API server has sent a warning, and --warnings-as-errors is set", 1);
}

// Any non-empty value of NO_COLOR turns colours off (https://no-color.org).
bool Session::showsColours() {
  const char* none = std::getenv("NO_COLOR");
  const char* kind = std::getenv("TERM");
  const bool dumb = kind == nullptr || std::string_view(kind) == "dumb";
  return isatty(STDOUT_FILENO) != 0 && !dumb && (none == nullptr || *none == 0);
}

int Session::print(const base::Result<std::string>& text) {
  if (!text) return complain(text.error().message(), 1);
  const bool is_json = text->starts_with('{') || text->starts_with('[');
  const std::string safe = harmless(*text, showsColours());
  std::fputs((is_json ? safe : fitted(safe)).c_str(), stdout);
  return std::fflush(stdout) == 0 ? 0 : 1;
}

int Session::complain(const std::string& message, int code) {
  constexpr std::size_t kMaxMessageBytes = 4096;
  const std::string line = std::string(kProgram) + ": " + base::oneLine(message, kMaxMessageBytes);
  std::fputs(fitted(line + "\n").c_str(), stderr);
  return code;
}

}  // namespace stowage::kubectl
