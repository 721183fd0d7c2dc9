// Init: prepares a member for the start of its etcd. It bootstraps the cluster with the other
// initial members or joins the cluster, and writes etcd's configuration. Each round starts from the
// data directory and the answers of the other members, so Init may be killed at any time and run
// again.
// Thread safety: one thread. Ownership: everything that is given by reference outlives it.
#pragma once

#include <cstdint>
#include <stop_token>
#include <string>
#include <vector>

#include "base/clock.h"
#include "base/status.h"
#include "cmd/etcd-agent/data_dir.h"
#include "cmd/etcd-agent/etcd_api.h"
#include "cmd/etcd-agent/etcd_config.h"
#include "cmd/etcd-agent/peer_status.h"
#include "cmd/etcd-agent/peers.h"
#include "etcdagent/bootstrap.h"

namespace stowage::etcd_agent {

struct InitOptions {
  EtcdConfig config;        // Init fills in `members` and `new_cluster`.
  std::string base_config;  // The user's part of etcd's configuration, as YAML.
  std::string config_file;  // The path to which Init writes the configuration.
  std::uint64_t max_lag = 1000;
  base::Duration patience = std::chrono::minutes(10);
  // True if the shard has claims that the group did not create, and that may contain data.
  bool older_claims = false;
};

class Init {
 public:
  Init(InitOptions options, DataDir& data_dir, EtcdApi& etcd, PeerClient& peer_client,
       const Peers& peers, base::Clock& clock);

  // Blocks until etcd may be started. Fails with kTimeout if that takes too long, and with
  // kCancelled after `stop`.
  base::Status run(const std::stop_token& stop);

 private:
  // Asks the other members' agents and etcd.
  PeerStates peerStates(Detail detail, const std::stop_token& stop);
  enum class Next : std::uint8_t { kRepeat, kStartEtcd };
  // Executes one step. An error is logged and the step is repeated, except after kInvalidArgument.
  base::Result<Next> take(const step::Start& step, const PeerStates& peers);
  base::Result<Next> take(const step::SetAside& step, const PeerStates& peers);
  base::Result<Next> take(const step::MarkReady& step, const PeerStates& peers);
  base::Result<Next> take(const step::Bootstrap& step, const PeerStates& peers);
  base::Result<Next> take(const step::Remove& step, const PeerStates& peers);
  base::Result<Next> take(const step::AddLearner& step, const PeerStates& peers);
  base::Result<Next> take(const step::Join& step, const PeerStates& peers);
  base::Result<Next> take(const step::Wait& step, const PeerStates& peers);
  base::Result<Next> take(const step::Seed& step, const PeerStates& peers);
  base::Result<Next> take(const step::Archive& step, const PeerStates& peers);
  base::Result<Next> take(const step::MarkEmpty& step, const PeerStates& peers);
  base::Result<Next> take(const step::WithdrawConsent& step, const PeerStates& peers);
  base::Status writeConfig(std::vector<InitialMember> members, bool new_cluster);
  void logWait(const std::string& reason);

  const InitOptions options_;
  DataDir& data_dir_;
  EtcdApi& etcd_;
  PeerClient& peer_client_;
  const Peers& peers_;
  base::Clock& clock_;
  Self self_;
  std::string source_;  // URL of the member that reported PeerStates::cluster
  std::string logged_;
  base::SteadyTime logged_at_;
};

}  // namespace stowage::etcd_agent
