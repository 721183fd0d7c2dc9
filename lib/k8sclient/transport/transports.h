// Which implementation of HttpTransport serves an endpoint. Tests pass factories of their own.
#pragma once

#include <functional>
#include <memory>

#include "base/status.h"
#include "k8sclient/transport/http_transport.h"

namespace stowage::k8sclient {

using TransportFactory =
    std::function<base::Result<std::unique_ptr<HttpTransport>>(const Endpoint& endpoint)>;

struct TransportFactories {
  TransportFactory calls;  // for all ordinary calls
  TransportFactory fast;   // for calls made for every pod, which must need little CPU
};
// Uses Beast for `fast`. Uses cpprestsdk for `calls`, or Beast if cpprestsdk cannot reach the
// server.
TransportFactories defaultTransports();

}  // namespace stowage::k8sclient
