// Ready: asks servers of Stowage whether they are ready, as a probe does: GET /readyz at every
// address that a name has, which is what `helm test` runs. It sends no credentials, and
// needs no API server. Answers are hostile input. Blocks its caller; belongs to one thread.
// Ownership: the clock outlives it.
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
  std::string host;  // a name, or an address without brackets
  std::string port;
  friend bool operator==(const Server&, const Server&) = default;
};
// "name:443", "10.0.0.1:443", "[::1]:443"; nullopt: it is neither.
std::optional<Server> parseServer(std::string_view text);
std::string serverText(const Server& server);

// What it needs of the network.
class Servers {
 public:
  virtual ~Servers() = default;
  // The addresses that a name has now; never none without an error.
  virtual base::Result<std::vector<Server>> addresses(const Server& server,
                                                      base::SteadyTime deadline,
                                                      const std::stop_token& stop) = 0;
  // ok: it is ready; else what it says, in one line.
  virtual base::Status ask(const Server& address, base::Duration timeout,
                           const std::stop_token& stop) = 0;
};
std::unique_ptr<Servers> httpsServers();

// One line for people out of what /readyz?verbose answers with.
std::string failedChecks(int status, std::string_view body);

// Asks again each second until all are ready; then a line for each address. The error names those
// that were not within `limit`.
base::Result<std::string> awaitReady(Servers& network, const std::vector<Server>& servers,
                                     base::Duration limit, base::Clock& clock,
                                     const std::stop_token& stop = {});

}  // namespace stowage::kubectl
