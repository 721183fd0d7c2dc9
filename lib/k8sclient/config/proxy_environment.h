// The proxy that HTTPS_PROXY, HTTP_PROXY and NO_PROXY choose for the API server, by the rules of Go
// programs such as kubectl (golang.org/x/net/http/httpproxy). Pure functions.
#pragma once

#include <string>

#include "base/status.h"
#include "k8sclient/config/client_config.h"
#include "k8sclient/transport/http_transport.h"

namespace stowage::k8sclient {

// Returns the proxy URL for the scheme of `endpoint`, or "" for a direct connection. The upper-case
// variable takes precedence. No proxy is used for localhost, loopback addresses, and the entries of
// NO_PROXY: "*", addresses, CIDR ranges, and names including their subdomains. An entry with a port
// matches only that port. Errors omit the variable's value, which may hold a password.
base::Result<std::string> proxyFromEnvironment(const Endpoint& endpoint,
                                               const Environment& environment);

}  // namespace stowage::k8sclient
