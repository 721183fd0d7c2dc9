// An HttpTransport with low CPU cost, for calls that are made at least once per pod. Each caller
// takes a keep-alive connection from a pool, writes its request in one piece, and parses the
// response with Boost.Beast, all on its own thread. bench/transport_bench.cc compares it with
// cpprestsdk.
//
// A write whose bytes may have left is never sent again: when a pooled connection turns out dead
// before the first byte left, a fresh one is used; after that it is an error of Phase::kSent.
// A GET is tried once more when its pooled connection ends before any byte of the answer.
// TLS sessions are resumed within a transport, that is within one generation of credentials,
// unless the client has a certificate.
#pragma once

#include <memory>

#include "base/status.h"
#include "k8sclient/transport/cpprest_transport.h"
#include "k8sclient/transport/http_transport.h"

namespace stowage::k8sclient {

// kInvalidArgument for broken PEM, kUnsupported for an https:// proxy.
base::Result<std::unique_ptr<HttpTransport>> makeBeastTransport(
    const Endpoint& endpoint, const TransportOptions& options = {});

}  // namespace stowage::k8sclient
