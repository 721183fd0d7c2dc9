// TlsClient: the SSL context of one transport, with the sessions that its server gave us to resume.
// Thread safe.
#pragma once

#include <memory>

#include "base/mutex.h"
#include "base/status.h"
#include "k8sclient/transport/polled_connection.h"
#include "k8sclient/transport/tls_identity.h"

namespace stowage::k8sclient {

class TlsClient {
 public:
  static base::Result<std::unique_ptr<TlsClient>> make(const Endpoint& endpoint);
  ~TlsClient();
  TlsClient(const TlsClient&) = delete;
  TlsClient& operator=(const TlsClient&) = delete;

  Io handshake(PolledConnection& connection);

 private:
  explicit TlsClient(std::shared_ptr<const TlsIdentity> identity);
  // OpenSSL calls this for each new session. It takes ownership of `session`.
  static int keepSession(ssl_st* ssl, ssl_session_st* session);

  const std::shared_ptr<const TlsIdentity> identity_;
  ssl_ctx_st* context_;
  base::Mutex mutex_;
  ssl_session_st* session_ GUARDED_BY(mutex_) = nullptr;
};

}  // namespace stowage::k8sclient
