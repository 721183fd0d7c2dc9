// ScriptedApiClient is an in-memory API client. It returns the responses that the test has
// scripted, and records all requests.
//   ScriptedApiClient api;
//   api.answer(podList(...)).stream({pieces}, StreamEnd::Reason::kComplete);
//   api.stopAtEnd(stop);            // the call after the last answer stops the client under test
//   reflector.run(stop.get_token());
//   EXPECT_THAT(api.asked(), ElementsAre("GET /api/v1/pods?...", "WATCH /api/v1/pods?..."));
// Answers are given in the order of the script. Thread safe.
#pragma once

#include <condition_variable>
#include <deque>
#include <functional>
#include <mutex>
#include <stop_token>
#include <string>
#include <string_view>
#include <vector>

#include "k8sclient/rest/api_client.h"

namespace stowage::testing {

// Builds the error that the REST client returns for a Status response.
k8sclient::ApiError apiError(int http_status, std::string reason, std::string message = "");
// Builds the error for an API server that cannot be reached.
k8sclient::ApiError unreachable(std::string message = "connection refused");

struct AskedCall {
  std::string verb;  // "GET", "POST", "PUT", "PATCH", "DELETE", "WATCH"
  std::string path;  // The path includes the query.
  std::string body;
  std::string content_type;
  base::Duration timeout{};  // For a watch, this is the idle timeout.
  bool fast_lane = false;
  bool honours_retry_after = true;
  std::vector<std::string>* warnings = nullptr;  // The pointer is valid only during the call.
  [[nodiscard]] std::string line() const { return verb + " " + path; }
};

class ScriptedApiClient final : public k8sclient::ApiClient {
 public:
  using Answer = k8sclient::ApiResult<std::string>;
  using CallHandler = std::function<Answer(const AskedCall&, const std::stop_token&)>;
  // A StreamHandler passes chunks to the callback until the callback returns false. It returns how
  // the stream ended.
  using StreamHandler = std::function<k8sclient::ApiResult<k8sclient::StreamEnd>(
      const AskedCall&, const std::stop_token&, const std::function<bool(std::string_view)>&)>;

  // These methods append a response to the script. `before` runs just before that response is
  // returned.
  ScriptedApiClient& answer(std::string body, std::function<void()> before = {});
  ScriptedApiClient& fail(k8sclient::ApiError error, std::function<void()> before = {});
  ScriptedApiClient& handle(CallHandler handler);
  ScriptedApiClient& stream(
      std::vector<std::string> pieces,
      k8sclient::StreamEnd::Reason end = k8sclient::StreamEnd::Reason::kComplete,
      std::function<void()> before_end = {});
  ScriptedApiClient& refuseStream(k8sclient::ApiError error);
  // Appends a watch that sends nothing until it is stopped.
  ScriptedApiClient& silentStream();
  ScriptedApiClient& handleStream(StreamHandler handler);

  // Sets the handler for calls that arrive after the script has ended. It does not handle watches.
  void otherwise(CallHandler handler);
  // The first call after the end of the script requests a stop on `stop`. If neither this nor
  // otherwise() is set, such a call blocks until its stop token is triggered.
  void stopAtEnd(std::stop_source stop);

  [[nodiscard]] std::vector<AskedCall> calls() const;
  [[nodiscard]] std::vector<std::string> asked() const;  // Returns "VERB path" for each call.
  // Waits until `count` calls have arrived. Returns false after ten seconds of real time.
  bool waitForCalls(std::size_t count) const;

  Answer call(k8sclient::Method method, const std::string& path, std::string_view body,
              std::string_view content_type, const k8sclient::CallOptions& options,
              const std::stop_token& stop) override;
  k8sclient::ApiResult<k8sclient::StreamEnd> stream(
      const std::string& path, const k8sclient::StreamOptions& options, const std::stop_token& stop,
      const std::function<bool(std::string_view)>& on_data) override;

 private:
  struct Step {
    CallHandler call;
    StreamHandler stream;
  };
  Step next(const AskedCall& asked);
  CallHandler otherwise() const;
  void waitForStop(const std::stop_token& stop);

  mutable std::mutex mutex_;
  mutable std::condition_variable_any changed_;
  std::deque<Step> script_;
  std::vector<AskedCall> calls_;
  CallHandler otherwise_;
  std::stop_source stop_at_end_{std::nostopstate};
};

}  // namespace stowage::testing
