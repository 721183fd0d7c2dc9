// Proxy describes the proxy to the API server, from a kubeconfig's `proxy-url` or from HTTPS_PROXY.
// It is a plain value. It may hold a password, so log only address().
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/status.h"
#include "k8sclient/transport/http_transport.h"

namespace stowage::k8sclient {

struct Proxy {
  enum class Kind { kHttp, kSocks5 };
  struct User {
    std::string name, password;
  };
  Kind kind = Kind::kHttp;
  std::string host, port;  // IPv6 without brackets
  std::optional<User> user;

  // "http://host:port", without the user.
  [[nodiscard]] std::string address() const;
  // The value of Proxy-Authorization; "" without a user.
  [[nodiscard]] std::string authorization() const;
};

// http://, socks5:// and socks5h:// with an optional user and password. kUnsupported for https://.
// Errors never repeat the URL.
base::Result<Proxy> parseProxy(std::string_view url);

// "host:port" of the server, IPv6 in brackets.
std::string authorityOf(const Endpoint& endpoint);
// How messages name the way to the server: "host:port", or "host:port through proxy http://p:3128".
std::string routeTo(const Endpoint& endpoint);

}  // namespace stowage::k8sclient
