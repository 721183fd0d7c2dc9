// EtcdClient calls etcd's JSON gateway, whose paths are listed in etcd's
// api/etcdserverpb/rpc.proto. Reads and writes are linearizable. Thread safe, because it keeps no
// connection.
#pragma once

#include <optional>
#include <string>
#include <vector>

namespace stowage::testing {

class EtcdClient {
 public:
  // The paths of PEM files. If they are empty, the client uses plain HTTP. The client never
  // verifies the server's certificate.
  struct Certificate {
    std::string cert_file;
    std::string key_file;
  };
  explicit EtcdClient(std::string address, Certificate certificate = {})
      : address_(std::move(address)), certificate_(std::move(certificate)) {}

  // Returns true if etcd acknowledged the write. After false, the write may still have been
  // applied.
  [[nodiscard]] bool put(const std::string& key, const std::string& value) const;
  // Returns "" if the key does not exist, and nullopt if the request fails.
  [[nodiscard]] std::optional<std::string> get(const std::string& key) const;
  struct Pair {
    std::string key;
    std::string value;
  };
  // Returns all keys that begin with `prefix`, or nullopt if the request fails.
  [[nodiscard]] std::optional<std::vector<Pair>> list(const std::string& prefix) const;
  // Returns whether this member is the leader, or false if the request fails.
  [[nodiscard]] bool leads() const;
  struct Member {
    std::string id;        // etcd never reuses an ID.
    std::string name;      // Empty until the member has started once.
    std::string peer_url;  // The first of the member's peer URLs.
    bool learner = false;
  };
  // Returns the leader's member list. The list is empty if the request fails, as it does on a
  // learner.
  [[nodiscard]] std::vector<Member> members() const;
  // Returns the names of the voting members, or an empty list if the request fails.
  [[nodiscard]] std::vector<std::string> voters() const;

 private:
  [[nodiscard]] std::optional<std::string> call(const std::string& path,
                                                const std::string& body) const;

  std::string address_;
  Certificate certificate_;
};

}  // namespace stowage::testing
