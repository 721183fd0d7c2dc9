// These functions query the members of an etcd cluster for the member list and their status. They
// query in parallel, because some members may not answer. They are thread safe.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "cmd/etcd-agent/etcd_api.h"
#include "cmd/etcd-agent/peers.h"

namespace stowage::etcd_agent {

struct MemberSource {
  std::string url;  // The URL of the member that returned the list.
  MemberList list;
};

// Returns the member list from the first of `urls` whose answer passes the `accept` predicate, or
// nullopt if there is no such answer.
std::optional<MemberSource> findMembers(EtcdApi& etcd, const std::vector<std::string>& urls,
                                        const std::function<bool(const MemberList&)>& accept = {});

// Returns the member list of this shard. It tries both the members' host names and the IP addresses
// behind the shard's headless Service.
std::optional<MemberSource> findShardMembers(EtcdApi& etcd, const Peers& peers,
                                             const std::stop_token& stop);

// Queries each member in `list` at its first client URL, and returns the list together with the
// status of the members that answered.
ClusterStatus clusterStatusOf(EtcdApi& etcd, MemberList list);

}  // namespace stowage::etcd_agent
