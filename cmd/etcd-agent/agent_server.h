// AgentServer serves the hooks of an etcd member, and GET /v1/peer, which needs no token. Call
// start() and stop() from one thread. The agent, the reviewer and the clock must outlive it.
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
  // Answers GET /v1/peer with `self` and the current state of `data_dir`.
  void servePeerStatus(const DataDir& data_dir, const PeerStatus& self);
  base::Status start() { return server_.start(); }
  void stop() { server_.stop(); }
  [[nodiscard]] std::uint16_t port() const { return server_.port(); }

 private:
  // Only this many requests may read the data directory at once, because the disk may hang.
  static constexpr int kPeerReaders = 2;
  serving::HttpReply peerStatus(const DataDir& data_dir, PeerStatus status, Detail detail);

  std::atomic<int> peer_readers_ = 0;
  hookserver::HookServer server_;
};

}  // namespace stowage::etcd_agent
