// Gives a verb access to the selected cluster, the terminal and the clock. It is not thread safe.
#pragma once

#include <memory>
#include <string>

#include "base/clock.h"
#include "base/status.h"
#include "cmd/kubectl-stowage/connection.h"
#include "k8sclient/rest/rest_api_client.h"

namespace stowage::kubectl {

class Session {
 public:
  explicit Session(Connection connection) : connection_(std::move(connection)) {}

  // Returns the kubeconfig with the flags applied. Its credential plugin is allowed to wait for an
  // interactive login.
  [[nodiscard]] base::Result<k8sclient::ClientConfig> clientConfig() const;
  // Returns the options that every client of the plugin must use.
  [[nodiscard]] k8sclient::RestOptions restOptions() const;
  // The first call reads the kubeconfig and creates the client. An error means that the
  // configuration is wrong.
  base::Result<k8sclient::ApiClient*> connect();
  // Returns the value of -n. Without that flag, it is empty before connect(), and the context's
  // namespace afterwards.
  [[nodiscard]] const std::string& ns() const { return connection_.ns; }
  [[nodiscard]] const Connection& connection() const { return connection_; }
  base::Clock& clock() { return clock_; }
  // Returns the program's exit code, which is the verb's `code` unless --warnings-as-errors
  // applies.
  [[nodiscard]] int finish(int code) const;

  // Returns whether standard output is a terminal that shows colours.
  [[nodiscard]] static bool showsColours();
  // Writes the text to standard output, or the error to standard error, and returns the exit code.
  // Control characters other than newlines and colour codes are replaced. Everything except JSON is
  // wrapped to lineWidth().
  static int print(const base::Result<std::string>& text);
  // Writes one message without control characters to standard error and returns `code`.
  static int complain(const std::string& message, int code);

 private:
  Connection connection_;
  base::SystemClock clock_;
  std::unique_ptr<k8sclient::RestApiClient> api_;
};

}  // namespace stowage::kubectl
