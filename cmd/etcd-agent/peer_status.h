// What agents report to each other while a cluster is bootstrapped or restored: GET /v1/peer, over
// HTTPS and without a token:
// {"cluster": "ns/db-0", "member": "db-0-1", "state": "empty"}. Encoding is pure; answers are
// hostile input. Thread safety: ask() from any thread.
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
  DataDirStatus volume = {};  // without learner_id
};
std::string encodePeerStatus(const PeerStatus& status);
base::Result<PeerStatus> decodePeerStatus(std::string_view body);

class PeerClient {
 public:
  virtual ~PeerClient() = default;
  // The status of the agent at `host`; blocks for two seconds at most.
  virtual base::Result<PeerStatus> ask(const std::string& host, Detail detail) = 0;
};

// The agents serve at `port`.
std::unique_ptr<PeerClient> makePeerClient(int port, std::stop_token stop);

}  // namespace stowage::etcd_agent
