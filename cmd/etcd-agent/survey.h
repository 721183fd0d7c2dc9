// Asks the agents of all other members of the shard about their volumes, in parallel.
// Thread safety: any thread.
#pragma once

#include <stop_token>
#include <string>
#include <vector>

#include "cmd/etcd-agent/peer_status.h"
#include "cmd/etcd-agent/peers.h"
#include "etcdagent/bootstrap.h"

namespace stowage::etcd_agent {

struct Survey {
  PeerStates states;                     // Its field `cluster` is not set.
  std::vector<std::string> member_urls;  // client URLs of the members that have their own data
};

// Ignores agents whose cluster token differs from `token`.
Survey surveyPeers(const Peers& peers, PeerClient& client, const std::string& token, Detail detail,
                   const std::stop_token& stop);

}  // namespace stowage::etcd_agent
