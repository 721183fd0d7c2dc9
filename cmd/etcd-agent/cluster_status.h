// The status of a cluster as its members report it. Members are asked in parallel, since some may
// not answer. Thread safety: any thread. Ownership: etcd outlives the call.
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

// Returns the member list from the first of `urls` that answers with a list that `accept` accepts,
// or nullopt if none does.
std::optional<MemberSource> findMembers(EtcdApi& etcd, const std::vector<std::string>& urls,
                                        const std::function<bool(const MemberList&)>& accept = {});

// Asks all members of the shard, by their names and by the addresses of their Service.
std::optional<MemberSource> findShardMembers(EtcdApi& etcd, const Peers& peers,
                                             const std::stop_token& stop);

// Adds the status of each member that answers at its first client URL.
ClusterStatus clusterStatusOf(EtcdApi& etcd, MemberList list);

}  // namespace stowage::etcd_agent
