// Resolver looks up the addresses of one host within a deadline. getaddrinfo() has no timeout, so
// it runs on a detached thread, which may outlast the deadline. Each Resolver has at most one.
// Thread safe.
#pragma once

#include <functional>
#include <memory>
#include <stop_token>
#include <string>
#include <vector>

#include "base/clock.h"
#include "base/status.h"
#include "k8sclient/transport/polled_connection.h"

namespace stowage::k8sclient {

class Resolver {
 public:
  // Runs its argument on another thread, or throws std::system_error.
  using StartThread = std::function<void(std::function<void()> work)>;

  Resolver(std::string host, std::string port, StartThread start = startThread);
  // Returns the addresses in the order to try, or fails with kUnavailable, kTimeout or kCancelled.
  base::Result<std::vector<SocketAddress>> resolve(base::SteadyTime deadline,
                                                   const std::stop_token& stop);

 private:
  struct Shared;
  static void startThread(std::function<void()> work);

  const std::shared_ptr<Shared> shared_;
  const StartThread start_;
};

}  // namespace stowage::k8sclient
