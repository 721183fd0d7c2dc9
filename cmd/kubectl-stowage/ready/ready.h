// Checks whether Stowage's servers are ready, by requesting /readyz at every address of their
// names. `helm test` runs it. It sends no credentials, needs no API server, and does not trust the
// answers. The calls block, and are not thread safe.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.h"
#include "base/status.h"

namespace stowage::kubectl {

struct Server {
  std::string host;  // A DNS name, or an IP address without brackets.
  std::string port;
  friend bool operator==(const Server&, const Server&) = default;
};
// Parses "name:443", "10.0.0.1:443" or "[::1]:443". Returns nullopt for any other form.
std::optional<Server> parseServer(std::string_view text);
std::string serverText(const Server& server);

// The network operations of awaitReady(). Tests replace them.
class Servers {
 public:
  virtual ~Servers() = default;
  // Resolves the name. Returns at least one address, or an error.
  virtual base::Result<std::vector<Server>> addresses(const Server& server,
                                                      base::SteadyTime deadline,
                                                      const std::stop_token& stop) = 0;
  // Succeeds if the server is ready. Otherwise the error has the reason, in one line.
  virtual base::Status ask(const Server& address, base::Duration timeout,
                           const std::stop_token& stop) = 0;
};
std::unique_ptr<Servers> httpsServers();

// Summarises the failed checks in an answer to /readyz?verbose, in one line.
std::string failedChecks(int status, std::string_view body);

// Probes all addresses every second until they are ready, and then returns one line per address.
// After `limit`, returns an error that names the addresses that are not ready.
base::Result<std::string> awaitReady(Servers& network, const std::vector<Server>& servers,
                                     base::Duration limit, base::Clock& clock,
                                     const std::stop_token& stop = {});

}  // namespace stowage::kubectl
