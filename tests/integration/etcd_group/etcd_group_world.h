// EtcdGroupWorld extends the fixture OperatorWorld with pods that really run. A stand-in for the
// kubelet (tests/controlplane/standin) runs them as local processes, on nodes in three zones. The
// StatefulGroup under test is examples/etcd, with real etcd members and their sidecar agents. The
// operator authenticates to the agents with tokens of its service account. The real node lifecycle
// controller detects nodes that stop reporting.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "integration/etcd_group/numbered_writer.h"
#include "integration/operator/operator_world.h"
#include "integration/standin/etcd_client.h"
#include "integration/standin/stand_in.h"

namespace stowage::testing {

class EtcdGroupWorld : public OperatorWorld {
 protected:
  static void SetUpTestSuite();
  static void TearDownTestSuite();
  void SetUp() override;

  // applyExample() creates the example in the test's namespace, as a group named kGroup with
  // `shards` shards. `changes` lists further text replacements in the group's manifest, as (from,
  // to) pairs.
  using Changes = std::vector<std::pair<std::string, std::string>>;
  void applyExample(int shards, const Changes& changes = {});
  // Applies manifests that are written for the namespace "etcd" to the test's namespace instead.
  void applyManifests(std::string manifests, const Changes& changes);
  static constexpr const char* kGroup = "etcd";
  // Starts an operator that has a service account for calling the agents' hooks.
  static std::unique_ptr<OperatorProcess> startHookedOperator(
      const std::vector<std::string>& environment = {});
  // Waits until the group is ready and idle. The timeout grows with the number of shards.
  void awaitAll(int shards);
  // Applies a JSON Patch (RFC 6902) to the group.
  void patchGroup(const Json& patch);
  // Changes a field that cannot be updated in place, and waits until all pods are replaced.
  void updateWithNewPods(int shards);
  // Scales the group without waiting for the result.
  void setReplicas(int replicas);
  // Waits until the member has a pod with a UID other than `uid`.
  void awaitAnother(const std::string& member, const std::string& uid);

  // Starts one NumberedWriter for each shard.
  void startWriters(int shards);
  // Prints the longest pause in writes since the previous phase, and checks it against
  // `longest_gap`.
  void endPhase(const std::string& what, std::chrono::milliseconds longest_gap);
  // Stops the writers and checks that every acknowledged write can be read.
  void stopWritersAndReadBack();

  static StandIn& nodes();
  // Returns the addresses to which the shard's headless Service resolves.
  [[nodiscard]] std::vector<std::string> addresses(int shard) const;
  // Returns etcd's member list by pod name, including members that have never started.
  [[nodiscard]] std::map<std::string, EtcdClient::Member> members(int shard) const;
  // Returns the names of the shard's voting members.
  [[nodiscard]] std::vector<std::string> voters(int shard) const;
  // Returns the name of the leader's pod, or "" if the shard has no leader within 30 seconds.
  std::string leader(int shard);
  std::string nodeOf(const std::string& pod);
  // Returns the status and the latest logs of all members, for failure messages.
  [[nodiscard]] std::string logs();
  CommandResult stowage(std::vector<std::string> words);

  // The client certificate for a group that uses TLS.
  EtcdClient::Certificate certificate_;

 private:
  std::vector<std::unique_ptr<NumberedWriter>> writers_;
};

}  // namespace stowage::testing
