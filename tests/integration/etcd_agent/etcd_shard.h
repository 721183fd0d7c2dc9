// EtcdShard runs the members of one etcd cluster (a StatefulGroup's shard) as local processes
// instead of pods. Each member has a real etcd, a stowage-etcd-agent, its own loopback address, and
// a directory as its volume. The destructor stops the processes and, unless the test failed,
// deletes the directories. Not thread safe.
#pragma once

#include <filesystem>
#include <map>
#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "testing/process/child_process.h"

namespace stowage::testing {

class EtcdShard {
 public:
  using Json = nlohmann::json;
  struct Answer {
    int status = 0;  // The status is 0 if there was no response.
    std::string body;
    friend std::ostream& operator<<(std::ostream& out, const Answer& answer) {
      return out << answer.status << ' ' << answer.body;
    }
  };

  // `ns` is the pods' namespace. `access` holds the flags that decide who may call the agents.
  EtcdShard(std::string ns, std::vector<std::string> access);
  ~EtcdShard();

  static std::string nameOf(int ordinal) { return "db-0-" + std::to_string(ordinal); }

  // Sets additional flags for the agents and their init steps.
  void speakAs(std::vector<std::string> flags) { etcd_flags_ = std::move(flags); }
  // Enables TLS with client certificate authentication for all members that start after this call.
  // The members' server certificate lacks the extended key usage clientAuth.
  void speakTls();
  // Starts the member's agent, or restarts it if it is running.
  void startAgent(int ordinal);
  void startInit(int ordinal, const std::vector<std::string>& more = {});
  [[nodiscard]] std::string agentLog(int ordinal) { return at(ordinal).agent->log(); }
  // Waits for the init step and returns its exit code, or -1 after a timeout.
  int awaitInit(int ordinal);
  [[nodiscard]] std::string initLog(int ordinal) { return at(ordinal).init->log(); }
  [[nodiscard]] std::string config(int ordinal);
  void startEtcd(int ordinal);
  void killEtcd(int ordinal);
  void killAgent(int ordinal) { at(ordinal).agent.reset(); }
  void loseVolume(int ordinal);
  // Returns the path of one of the member's files. The file "data" is its data directory.
  [[nodiscard]] std::string pathOf(int ordinal, const std::string& file) const;
  // Runs a subcommand of the agent with the flags of this member.
  CommandResult run(int ordinal, const std::vector<std::string>& words) const;
  // Starts the agent, runs the init step, which must succeed, and then starts etcd.
  void startMember(int ordinal);

  // Calls the hook `verb` for `pod` on the agent of member `ordinal`, with `token` as bearer token.
  Answer ask(int ordinal, const std::string& verb, const std::string& pod,
             const std::string& token = "any");
  Answer role(int ordinal, const std::string& token = "any");
  // Repeats the call until it returns 200 or a timeout expires, and returns the last response.
  Answer askUntilDone(int ordinal, const std::string& verb, const std::string& pod);
  // Returns the ordinal of the leader, or -1 unless exactly one agent reports that role.
  int leader();
  int awaitLeader();

  // Calls etcd's JSON gateway directly. Returns null unless the response has status 200.
  Json etcd(int ordinal, const std::string& path, const Json& body);
  bool put(int ordinal, const std::string& key, const std::string& value);
  // Reads the key from the member's own data, without asking the leader.
  std::string getLocal(int ordinal, const std::string& key);
  std::vector<std::string> memberNames(int ordinal);

 private:
  struct One {
    std::unique_ptr<ChildProcess> agent;
    std::unique_ptr<ChildProcess> init;
    std::unique_ptr<ChildProcess> etcd;
  };
  One& at(int ordinal) { return members_[ordinal]; }
  [[nodiscard]] std::string addressOf(int ordinal) const;
  [[nodiscard]] std::vector<std::string> commonFlags(int ordinal) const;
  Answer send(const std::string& scheme, int ordinal, const std::string& port,
              const std::string& path, const std::string& body, const std::string& token);

  const std::string ns_;
  const std::vector<std::string> access_;
  std::vector<std::string> etcd_flags_;
  std::vector<std::string> init_flags_;
  std::string scheme_ = "http";
  std::filesystem::path dir_;
  std::string network_;  // The prefix of the members' addresses, such as "127.100.1.".
  std::map<int, One> members_;
};

}  // namespace stowage::testing
