// Peers finds the members of this shard in two ways: from the pod names that the operator assigns,
// and from the IP addresses of the shard's headless Service. A member is reached at its DNS name,
// unless PeerOptions::hosts overrides that. It is thread safe. Only addresses() blocks, because it
// does a DNS lookup.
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

// For example, "db-0-2" has the prefix "db-0" and the ordinal 2.
struct PodName {
  std::string prefix;
  int ordinal = 0;
};
std::optional<PodName> parsePodName(std::string_view name);

// Returns a URL such as "https://db-0-1.db-0-peers.ns.svc:2380". An IPv6 address gets brackets.
std::string urlOf(std::string_view scheme, const std::string& host, int port);

struct PeerOptions {
  std::string name;    // The name of this member's pod.
  std::string domain;  // For example "db-0-peers.ns.svc". If it is empty, only `hosts` is used.
  std::map<std::string, std::string> hosts;  // Maps member names to hosts, and overrides `domain`.
  int first_ordinal = 0;
  int initial_size = 3;
  int replicas = 0;             // The shard's current replica count, as far as it is known.
  std::string scheme = "http";  // The scheme of etcd's URLs.
  int client_port = 2379;
  int peer_port = 2380;
};

class Peers {
 public:
  // The member's name must be valid for parsePodName().
  Peers(PeerOptions options, base::Clock& clock);

  [[nodiscard]] const std::string& self() const { return options_.name; }
  // Names of the members that bootstrap the cluster (etcd's initial-cluster).
  [[nodiscard]] std::vector<std::string> initialMembers() const;
  [[nodiscard]] bool isInitialMember() const { return isInitialMember(options_.name); }
  [[nodiscard]] bool isInitialMember(std::string_view member) const;
  // Returns the members whose agents must answer before a cluster is bootstrapped. These are all
  // initial members and all current replicas of the shard, except this member.
  [[nodiscard]] std::vector<std::string> expected() const;
  // Returns whether a pod with this name can be a member of this shard.
  [[nodiscard]] bool sameShard(std::string_view pod) const;

  [[nodiscard]] std::string hostOf(const std::string& member) const;
  [[nodiscard]] std::string peerUrlOf(const std::string& member) const;
  [[nodiscard]] std::string peerUrlAt(const std::string& host) const;
  [[nodiscard]] std::string clientUrl(const std::string& host) const;

  // Returns the hosts of the initial members and of the members in PeerOptions::hosts, without
  // duplicates and without this member.
  [[nodiscard]] std::vector<std::string> namedHosts() const;
  // Returns the IP addresses of the shard's headless Service, which may include this member's
  // address. The list is empty if the DNS name does not exist. An error means that the lookup timed
  // out.
  base::Result<std::vector<std::string>> addresses(const std::stop_token& stop) const;

 private:
  [[nodiscard]] std::vector<std::string> firstNames(int count) const;

  const PeerOptions options_;
  const PodName name_;
  base::Clock& clock_;
};

}  // namespace stowage::etcd_agent
