// ConfigSessions is the SessionSource for a ClientConfig. It replaces the current Session when
// credentials change:
// - A token file is read every 50 s, and after a 401 (client-go transport/token_source.go).
// - CA, client certificate and key files are read every 60 s. A change creates new transports and
//   ends the streams of the old ones.
// - An exec plugin runs 60 s before its credential expires, and after a 401. Runs never overlap.
// - A token (also an OIDC id-token) or certificate inside the kubeconfig is read again after a 401,
//   at most every 5 s.
// A file that cannot be read or parsed any more leaves the last good state in use, with a warning.
// Checks happen when a session is asked for: there is no thread in here.
// Thread safety: all methods from any thread. The clock must outlive it.
#pragma once

#include <memory>
#include <optional>
#include <stop_token>
#include <string>

#include "base/clock.h"
#include "base/mutex.h"
#include "base/status.h"
#include "k8sclient/config/client_config.h"
#include "k8sclient/config/exec_credential.h"
#include "k8sclient/rest/session.h"
#include "k8sclient/transport/transports.h"

namespace stowage::k8sclient {

class ConfigSessions final : public SessionSource {
 public:
  // Reads all files once; a broken or missing one is an error here, at start.
  static base::Result<std::unique_ptr<ConfigSessions>> open(
      ClientConfig config, base::Clock& clock, TransportFactories factories = defaultTransports());

  ~ConfigSessions() override;
  base::Result<std::shared_ptr<const Session>> session(const std::stop_token& stop) override;
  void unauthorized(base::SteadyTime started) override;

 private:
  ConfigSessions(ClientConfig config, base::Clock& clock, TransportFactories factories);

  // Brings everything up to date that is due, or older than the start of a refused request.
  base::Status refresh(base::SteadyTime now, std::optional<base::SteadyTime> refused,
                       const std::stop_token& stop) REQUIRES(refresh_mutex_);
  base::Status refreshFiles(base::SteadyTime now) REQUIRES(refresh_mutex_);
  base::Status refreshToken(base::SteadyTime now) REQUIRES(refresh_mutex_);
  base::Status refreshExec(base::SteadyTime now, const std::stop_token& stop)
      REQUIRES(refresh_mutex_);
  [[nodiscard]] bool hasInline() const REQUIRES(refresh_mutex_);
  base::Status refreshInline(base::SteadyTime now) REQUIRES(refresh_mutex_);
  base::Status readEndpointFiles(Endpoint& endpoint) const;
  // Publishes a session of the current endpoint and token, with new transports when needed.
  base::Status publish() REQUIRES(refresh_mutex_);
  [[nodiscard]] std::vector<Header> identityHeaders() const REQUIRES(refresh_mutex_);
  [[nodiscard]] base::SteadyTime nextCheck() const REQUIRES(refresh_mutex_);

  const ClientConfig config_;
  base::Clock& clock_;
  const TransportFactories factories_;

  base::Mutex refresh_mutex_;                     // one refresh at a time
  Endpoint endpoint_ GUARDED_BY(refresh_mutex_);  // with the PEM texts read last
  std::string token_ GUARDED_BY(refresh_mutex_);
  std::optional<ExecCredential> exec_ GUARDED_BY(refresh_mutex_);
  base::SteadyTime files_due_ GUARDED_BY(refresh_mutex_) = {};
  base::SteadyTime token_due_ GUARDED_BY(refresh_mutex_) = {};
  base::SteadyTime token_read_ GUARDED_BY(refresh_mutex_) = {};
  base::SteadyTime exec_due_ GUARDED_BY(refresh_mutex_) = {};
  base::SteadyTime exec_started_ GUARDED_BY(refresh_mutex_) = {};
  // What the transports of current_ were made from.
  std::optional<Endpoint> connected_ GUARDED_BY(refresh_mutex_);
  std::vector<Header> headers_ GUARDED_BY(refresh_mutex_);  // of current_
  base::SteadyTime inline_read_ GUARDED_BY(refresh_mutex_) = {};
  std::string inline_failure_ GUARDED_BY(refresh_mutex_);  // the last reload error that was logged
  std::stop_source generation_ GUARDED_BY(refresh_mutex_);

  // Returns the cached session or error, or nullopt if a refresh is needed.
  [[nodiscard]] std::optional<base::Result<std::shared_ptr<const Session>>> knownLocked(
      base::SteadyTime now) const REQUIRES(mutex_);

  base::Mutex mutex_;  // never held while anything blocks
  std::shared_ptr<const Session> current_ GUARDED_BY(mutex_);
  base::SteadyTime check_due_ GUARDED_BY(mutex_) = {};
  // The error of the last refresh, if it left no usable credentials.
  base::Status failure_ GUARDED_BY(mutex_);
  // Start of the newest request that got a 401.
  std::optional<base::SteadyTime> refused_ GUARDED_BY(mutex_);
};

}  // namespace stowage::k8sclient
