// Sends single HTTP requests, each on its own connection. Thread safe.
#pragma once

#include <stop_token>
#include <string>

#include "base/clock.h"
#include "base/status.h"
#include "k8sclient/transport/http_transport.h"

namespace stowage::agent {

struct HttpTarget {
  std::string url;
  std::string ca_file = {};  // empty: the CAs of the image
  bool skip_verification = false;
};

// Returns a URL such as "https://10.0.0.7:7070", with brackets around an IPv6 address.
std::string urlOfHost(const std::string& scheme, const std::string& host, const std::string& port);

// Returns the response, whatever its status, or kTimeout if none arrives in time. The request's
// target comes from the URL. It uses no proxy and follows no redirect. Errors do not quote the URL,
// which may contain a password.
base::Result<k8sclient::HttpResponse> sendRequest(const HttpTarget& target,
                                                  k8sclient::HttpRequest request,
                                                  base::Duration timeout,
                                                  const std::stop_token& stop);

}  // namespace stowage::agent
