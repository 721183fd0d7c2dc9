// EtcdApi: what the agent asks members of an etcd cluster, each at its client URL.
// Thread safety: implementations answer from any thread; every call blocks for a few seconds at
// most.
#pragma once

#include <cstdint>
#include <memory>
#include <stop_token>
#include <string>
#include <vector>

#include "base/status.h"
#include "cmd/etcd-agent/files.h"
#include "etcdagent/etcd_types.h"

namespace stowage::etcd_agent {

// Errors: kUnavailable no answer, kNotFound there is no such member, kConflict etcd refused
// (the message is its own), kInternal the answer makes no sense.
class EtcdApi {
 public:
  virtual ~EtcdApi() = default;
  virtual base::Result<MemberStatus> status(const std::string& url) = 0;
  // Returns the leader's list of members. Fails without a quorum, or if `url` is that of a learner.
  virtual base::Result<MemberList> members(const std::string& url) = 0;
  virtual base::Result<Member> addLearner(const std::string& url, const std::string& peer_url) = 0;
  virtual base::Status promote(const std::string& url, std::uint64_t id) = 0;
  virtual base::Status remove(const std::string& url, std::uint64_t id) = 0;
  // `url` must be that of the leader.
  virtual base::Status transferLeadership(const std::string& url, std::uint64_t to) = 0;
};

// Credentials for etcd. The files are read for every call, so renewed ones need no restart. An
// empty path means none.
struct EtcdAccess {
  std::string ca_file;
  std::string cert_file;
  std::string key_file;
  std::string user;  // where etcd has authentication enabled: one with role root
  std::string password_file;
  std::vector<std::string> members;  // client URLs of others, where the user can log in, too
  // The name that a certificate has to have where a URL has an address: addresses of pods are not
  // known when certificates are issued. Empty: the address.
  std::string server_name = {};
};

// An error says which file cannot be read.
base::Status check(const EtcdAccess& access);

// Returns a client of etcd's JSON gateway. `stop` cancels running calls.
std::unique_ptr<EtcdApi> makeEtcdApi(EtcdAccess access, std::stop_token stop);

// Appends a snapshot of the member at `url` to `file`, by the call that `etcdctl snapshot save`
// uses.
base::Status downloadSnapshot(EtcdAccess access, const std::string& url, File& file,
                              std::stop_token stop);

}  // namespace stowage::etcd_agent
