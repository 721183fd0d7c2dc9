// A Session holds the transports for the current credentials and the headers that identify the
// client. A SessionSource replaces it when files rotate or tokens expire. RestApiClient asks for
// one per request.
// Thread safety: a Session is immutable and shared. Any thread may call a SessionSource.
#pragma once

#include <memory>
#include <stop_token>
#include <string>
#include <vector>

#include "base/clock.h"
#include "base/status.h"
#include "k8sclient/transport/http_transport.h"

namespace stowage::k8sclient {

struct Session {
  std::shared_ptr<HttpTransport> calls;
  std::shared_ptr<HttpTransport> fast;  // may be the same as `calls`
  std::string host;                     // "host:port", the label of metrics
  std::vector<Header> headers;          // Authorization and Impersonate-*; secret
  std::stop_token replaced;             // stop is requested when new transports replace these
};

class SessionSource {
 public:
  virtual ~SessionSource() = default;
  // The session to use for a request that starts now. May read files or run a credential plugin;
  // fails only when there is nothing usable at all.
  virtual base::Result<std::shared_ptr<const Session>> session(const std::stop_token& stop) = 0;
  // Reports a 401 for a request that began at `started`. Credentials that were loaded before that
  // time are reloaded for the next request.
  virtual void unauthorized(base::SteadyTime started) = 0;
};

}  // namespace stowage::k8sclient
