// AgentServer: the hooks of an etcd member on a HookServer, and GET /v1/peer without a token.
// Thread safety: start() and stop() from the owner's thread. Ownership: agent, reviewer and clock
// outlive it.
#pragma once

#include <atomic>
#include <cstdint>

#include "cmd/etcd-agent/agent.h"
#include "cmd/etcd-agent/data_dir.h"
#include "cmd/etcd-agent/peer_status.h"
#include "hookserver/hook_server.h"

namespace stowage::etcd_agent {

class AgentServer {
 public:
  AgentServer(const hookserver::ListenOptions& options, Agent& agent,
              serving::AccessReviewer& reviewer, base::Clock& clock);
  // Serves GET /v1/peer: `self` with the state that `data_dir` has at that moment.
  void servePeerStatus(const DataDir& data_dir, const PeerStatus& self);
  base::Status start() { return server_.start(); }
  void stop() { server_.stop(); }
  [[nodiscard]] std::uint16_t port() const { return server_.port(); }

 private:
  // Requests that may read the data directory at a time: the disk may hang.
  static constexpr int kPeerReaders = 2;
  serving::HttpReply peerStatus(const DataDir& data_dir, PeerStatus status, Detail detail);

  std::atomic<int> peer_readers_ = 0;
  hookserver::HookServer server_;
};

}  // namespace stowage::etcd_agent
