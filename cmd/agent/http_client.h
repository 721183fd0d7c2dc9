// A minimal HTTP client that opens a new connection for each request. It is thread safe.
#pragma once

#include <stop_token>
#include <string>

#include "base/clock.h"
#include "base/status.h"
#include "k8sclient/transport/http_transport.h"

namespace stowage::agent {

struct HttpTarget {
  std::string url;
  std::string ca_file = {};  // If this is empty, the container image's CAs are used.
  bool skip_verification = false;
};

// Returns a URL such as "https://10.0.0.7:7070", with brackets around an IPv6 address.
std::string urlOfHost(const std::string& scheme, const std::string& host, const std::string& port);

// Returns the response, whatever its status code, or kTimeout if no response arrives in time. The
// request's path and query are taken from `target.url`. Proxies are not used, and redirects are not
// followed. Error messages omit the URL, because it may contain a password.
base::Result<k8sclient::HttpResponse> sendRequest(const HttpTarget& target,
                                                  k8sclient::HttpRequest request,
                                                  base::Duration timeout,
                                                  const std::stop_token& stop);

}  // namespace stowage::agent
