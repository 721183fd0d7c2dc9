// Relay forwards bytes between a client and a server, and lets a test cut, delay or stall the
// connections. It forwards to a fixed port, or acts as an HTTP CONNECT or SOCKS5 proxy. A proxy
// ignores the requested host, and connects to the requested port on 127.0.0.1. Thread safe.
#pragma once

#include <chrono>
#include <memory>
#include <string>
#include <vector>

namespace stowage::testing {

class Relay {
 public:
  enum class Kind { kFixed, kHttpProxy, kSocks5Proxy };
  // `target_port` is used only with kFixed.
  explicit Relay(Kind kind, int target_port = 0);
  ~Relay();
  Relay(const Relay&) = delete;
  Relay& operator=(const Relay&) = delete;

  [[nodiscard]] int port() const;
  [[nodiscard]] std::string url() const { return "http://127.0.0.1:" + std::to_string(port()); }
  // Returns the "host:port" of each proxy request so far.
  [[nodiscard]] std::vector<std::string> connects() const;
  // Returns the credentials of each proxy request: the Proxy-Authorization header, "user:password"
  // for SOCKS5, or an empty string if there were none.
  [[nodiscard]] std::vector<std::string> logins() const;
  [[nodiscard]] int connectionCount() const;

  // While this is on, the relay forwards no data but keeps the connections open.
  void stall(bool on);
  // Delays every chunk of data by this time.
  void delay(std::chrono::milliseconds by);
  // Closes all open connections. New connections are still accepted.
  void cut();
  // While this is on, new connections are closed at once.
  void refuse(bool on);

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace stowage::testing
