// While a cluster is bootstrapped or restored, agents ask each other for their status with GET
// /v1/peer, over HTTPS and without a token. A response looks like this:
//   {"cluster": "ns/db-0", "member": "db-0-1", "state": "empty"}
// Responses are untrusted. The codec functions are pure, and ask() is thread safe.
#pragma once

#include <memory>
#include <stop_token>
#include <string>
#include <string_view>

#include "base/status.h"
#include "cmd/etcd-agent/data_dir.h"

namespace stowage::etcd_agent {

inline constexpr std::string_view kPeerPath = "/v1/peer";

struct PeerStatus {
  std::string cluster;
  std::string member;
  DataDirStatus volume = {};  // The field learner_id is not sent to other agents.
};
std::string encodePeerStatus(const PeerStatus& status);
base::Result<PeerStatus> decodePeerStatus(std::string_view body);

class PeerClient {
 public:
  virtual ~PeerClient() = default;
  // Returns the status of the agent at `host`. Blocks for at most two seconds.
  virtual base::Result<PeerStatus> ask(const std::string& host, Detail detail) = 0;
};

// Returns a client for agents that listen on `port`.
std::unique_ptr<PeerClient> makePeerClient(int port, std::stop_token stop);

}  // namespace stowage::etcd_agent
