// Opens a connection to the API server through a proxy that we are connected to. A part of the
// Beast transport (beast_transport.h).
#pragma once

#include <optional>

#include "k8sclient/transport/answer_reader.h"
#include "k8sclient/transport/proxy.h"

namespace stowage::k8sclient {

// Asks the proxy to connect to `endpoint`, with HTTP CONNECT or SOCKS5 (RFC 1928). The proxy
// resolves the name. Returns nullopt on success, after which the connection in `lane` leads to the
// server. All errors have Phase::kConnect.
std::optional<TransportError> openTunnel(Lane& lane, const Proxy& proxy, const Endpoint& endpoint);

}  // namespace stowage::k8sclient
