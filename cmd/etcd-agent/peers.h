// Peers: where the members of the own shard are: by the names that the operator gives pods, and at
// the addresses of the shard's headless Service. Names are DNS names, or given one by one.
// Thread safety: any thread; addresses() blocks for the look-up, others do not.
#pragma once

#include <map>
#include <optional>
#include <stop_token>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.h"
#include "base/status.h"

namespace stowage::etcd_agent {

// "db-0-2" is number 2 of "db-0".
struct PodName {
  std::string prefix;
  int ordinal = 0;
};
std::optional<PodName> parsePodName(std::string_view name);

// "https://db-0-1.db-0-peers.ns.svc:2380"; an IPv6 address gets brackets.
std::string urlOf(std::string_view scheme, const std::string& host, int port);

struct PeerOptions {
  std::string name;                          // of this member: its pod's
  std::string domain;                        // "db-0-peers.ns.svc"; empty: only given hosts
  std::map<std::string, std::string> hosts;  // member -> host, before the domain
  int first_ordinal = 0;
  int initial_size = 3;
  int replicas = 0;             // The shard's current replica count, as far as it is known.
  std::string scheme = "http";  // of etcd's URLs
  int client_port = 2379;
  int peer_port = 2380;
};

class Peers {
 public:
  // The name must be one that parsePodName() reads.
  Peers(PeerOptions options, base::Clock& clock);

  [[nodiscard]] const std::string& self() const { return options_.name; }
  // Names of the members that bootstrap the cluster (etcd's initial-cluster).
  [[nodiscard]] std::vector<std::string> initialMembers() const;
  [[nodiscard]] bool isInitialMember() const { return isInitialMember(options_.name); }
  [[nodiscard]] bool isInitialMember(std::string_view member) const;
  // The members whose agents must answer before a cluster is bootstrapped: all other initial
  // members and replicas of the shard.
  [[nodiscard]] std::vector<std::string> expected() const;
  // Whether a pod of that name can be a member of this shard.
  [[nodiscard]] bool sameShard(std::string_view pod) const;

  [[nodiscard]] std::string hostOf(const std::string& member) const;
  [[nodiscard]] std::string peerUrlOf(const std::string& member) const;
  [[nodiscard]] std::string peerUrlAt(const std::string& host) const;
  [[nodiscard]] std::string clientUrl(const std::string& host) const;

  // Hosts of the other members that are known by name, each once: initial members, and those of
  // PeerOptions::hosts.
  [[nodiscard]] std::vector<std::string> namedHosts() const;
  // All addresses of the shard's Service, perhaps also this member's. A name that does not exist
  // has none; an error means that the look-up failed.
  base::Result<std::vector<std::string>> addresses(const std::stop_token& stop) const;

 private:
  [[nodiscard]] std::vector<std::string> firstNames(int count) const;

  const PeerOptions options_;
  const PodName name_;
  base::Clock& clock_;
};

}  // namespace stowage::etcd_agent
