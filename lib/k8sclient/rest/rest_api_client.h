// RestApiClient is the production ApiClient. It gets the current session from a SessionSource, adds
// the common headers, retries where that is safe, and records metrics.
// Thread safety: all methods from any thread. Ownership: owns its SessionSource; clock and metric
// sink must outlive it.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "base/clock.h"
#include "base/metric_sink.h"
#include "k8sclient/rest/api_client.h"
#include "k8sclient/rest/outage.h"
#include "k8sclient/rest/request_metrics.h"
#include "k8sclient/rest/session.h"
#include "k8sclient/rest/token_bucket.h"
#include "k8sclient/rest/warnings.h"

namespace stowage::k8sclient {

struct RestOptions {
  std::string user_agent;  // empty: userAgent("stowage-scheduler")
  // The client-side rate limit, which does not apply to watches. If qps <= 0, only the server's API
  // Priority and Fairness limits requests.
  double qps = 0;
  int burst = 0;             // if below 1, max(1, 2 * qps) is used, which is upstream's ratio
  bool log_outages = false;  // logs an outage as a whole, not each failed call
  // A connection for each call: behind a load balancer, each may reach another server.
  bool fresh_connections = false;
  std::optional<base::Duration> timeout = std::nullopt;  // if set, overrides every call's timeout
  bool untimed_login = false;  // the wait for credentials does not count against a call's timeout
  bool log_requests = false;   // a line for each exchange of a call, without headers and bodies
};

// Returns a text such as "stowage-scheduler/0.1.0 (linux/amd64) 1234abcd", which identifies the
// client in audit logs, API Priority and Fairness, and managedFields.
std::string userAgent(std::string_view program);

// What an answer with an error status means; `body` is decoded as a Status object if it is one.
ApiError errorOfAnswer(Method method, const HttpResponse& response);

class RestApiClient final : public ApiClient {
 public:
  RestApiClient(std::unique_ptr<SessionSource> sessions, base::Clock& clock, base::MetricSink& sink,
                RestOptions options = {});

  ApiResult<std::string> call(Method method, const std::string& path, std::string_view body,
                              std::string_view content_type, const CallOptions& options,
                              const std::stop_token& stop) override;
  ApiResult<StreamEnd> stream(const std::string& path, const StreamOptions& options,
                              const std::stop_token& stop,
                              const std::function<bool(std::string_view)>& on_data) override;
  // The server has sent a Warning header.
  [[nodiscard]] bool wasWarned() const { return warnings_.seen() > 0; }

 private:
  struct Call;  // the state of one call(), kept across its attempts

  // Sends the request once. Returns the response whatever its status, or an error if there is none.
  ApiResult<HttpResponse> attempt(Call& call, const std::stop_token& stop);
  ApiResult<std::shared_ptr<const Session>> openSession(const std::stop_token& stop);
  // Waits for the client-side limit; nullopt when the call may go on.
  std::optional<ApiError> throttle(const Call& call, base::Duration& waited,
                                   const std::stop_token& stop);
  void addHeaders(const Session& session, HttpRequest& request) const;
  void observe(const HttpResponse& response, base::SteadyTime started,
               std::vector<std::string>* warnings = nullptr);
  // These pass a request's outcome to Outage, and log when an outage begins, lasts or ends.
  void noteFailure(Outage::Kind kind, const std::string& server, const std::string& error);
  void noteTransport(const std::string& server, const TransportError& error);
  void noteAnswer(const std::string& server, const HttpResponse& response);

  const std::unique_ptr<SessionSource> sessions_;
  base::Clock& clock_;
  const std::string user_agent_;
  RequestMetrics metrics_;
  WarningLog warnings_;
  std::optional<TokenBucket> limit_;
  const bool log_outages_;
  const bool fresh_connections_;
  const std::optional<base::Duration> timeout_;
  const bool untimed_login_;
  const bool log_requests_;
  Outage outage_;
};

}  // namespace stowage::k8sclient
