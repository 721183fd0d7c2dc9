// Detects that something else than an API server answers at its address: a login page, a proxy's
// error page, a redirect to either. Pure.
#pragma once

#include <string>

#include "k8sclient/transport/http_transport.h"

namespace stowage::k8sclient {

// Returns a message that describes the response if it cannot come from an API server. Unless it is
// a redirect, returns "" for JSON, protobuf, a plain-text error, or a missing content type.
std::string foreignAnswer(const HttpResponse& response);

}  // namespace stowage::k8sclient
