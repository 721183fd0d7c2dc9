// Agent: answers the operator's requests (docs/reference/hooks.md) about an etcd member. It keeps
// no state: each answer comes from what etcd reports at that moment, so a request may be repeated,
// also at another agent or after a restart.
// Thread safety: all methods from any thread; what changes etcd happens one at a time. Ownership:
// etcd, peers and clock outlive it.
#pragma once

#include <functional>
#include <stop_token>
#include <string>

#include "base/clock.h"
#include "base/mutex.h"
#include "base/status.h"
#include "cmd/etcd-agent/advisor.h"
#include "cmd/etcd-agent/cluster_status.h"
#include "cmd/etcd-agent/etcd_api.h"
#include "cmd/etcd-agent/peers.h"
#include "etcdagent/decisions.h"
#include "kubeapi/stowage/hooks.h"

namespace stowage::etcd_agent {

struct AgentOptions {
  std::string self_url;          // the own etcd's client URL
  std::uint64_t max_lag = 1000;  // entries that a member may be behind and count as caught up
  Advisor* advisor = nullptr;    // optional; it outlives the agent
};

class Agent {
 public:
  Agent(AgentOptions options, EtcdApi& etcd, const Peers& peers, base::Clock& clock,
        std::stop_token stop);

  base::Result<kubeapi::hooks::Role> role();

  using Request = kubeapi::hooks::Request;
  Answer switchover(const Request& request);
  Answer join(const Request& request);
  Answer leave(const Request& request);
  Answer preDisruption(const Request& request);
  Answer postRestart(const Request& request);

 private:
  // The pod that the request is about; an error when it cannot belong to this shard.
  base::Result<std::string> subjectOf(const Request& request) const;
  // Returns the leader's list of members, from the local etcd or else from a peer.
  base::Result<MemberSource> currentMembers();
  Answer transferLeadership(const MemberStatus& own, const Request& request);
  Answer compareWithLeader(const MemberStatus& own);
  Answer removeMember(const std::string& pod);
  // Runs `work`, which changes etcd; answers "working" while another request does so.
  Answer exclusively(const std::function<Answer()>& work);

  const AgentOptions options_;
  EtcdApi& etcd_;
  const Peers& peers_;
  base::Clock& clock_;
  const std::stop_token stop_;
  base::Mutex changing_;
};

}  // namespace stowage::etcd_agent
