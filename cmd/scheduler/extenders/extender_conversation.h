// ExtenderConversation calls the extenders for one request of the scheduler, and combines their
// answers. It blocks, and is not thread safe.
//
// The behavior and the error messages follow kube-scheduler v1.36.3: extender.go, schedule_one.go
// (findNodesThatPassExtenders, prioritizeNodes) and framework/preemption/preemption.go
// (callExtenders).
#pragma once

#include <memory>
#include <stop_token>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "cmd/scheduler/extenders/extender_args.h"
#include "cmd/scheduler/extenders/extender_client.h"
#include "k8sclient/rest/api_client.h"
#include "kubeapi/extender.h"
#include "scheduling/extenders/extender_port.h"

namespace stowage::scheduler_cmd {

using ExtenderClients = std::vector<std::shared_ptr<ExtenderClient>>;

class ExtenderConversation {
 public:
  // The extender indexes in `question` refer to positions in `clients`.
  ExtenderConversation(const scheduling::ExtenderQuestion& question, const ExtenderClients& clients,
                       k8sclient::ApiClient& api, const std::stop_token& stop)
      : question_(question), clients_(clients), api_(api), stop_(stop) {}

  scheduling::ExtenderAnswer run();

 private:
  using Reply = tl::expected<std::string, ExtenderClient::Failure>;
  [[nodiscard]] bool readPod();
  void filterAll();
  bool filter(ExtenderClient& client);
  bool take(ExtenderClient& client, const kubeapi::ExtenderFilterResult& result);
  void reject(const base::Symbol& node, std::string reason, bool unresolvable);
  void scoreAll();
  void score(ExtenderClient& client, std::string body,
             std::unordered_map<base::Symbol, std::int64_t>& scores);
  void narrowCandidates();
  bool narrow(ExtenderClient& client);
  bool takeVictims(ExtenderClient& client, std::vector<kubeapi::ExtenderMetaVictims> nodes);
  base::Status findVictims(ExtenderClient& client, const kubeapi::ExtenderMetaVictims& victims);
  base::Result<std::string> nodesBody(ExtenderClient& client);
  base::Result<std::string> victimsBody(ExtenderClient& client);
  // Handles the failure of an extender. Returns true if the extender is ignorable. Otherwise it
  // stores the error in the answer and returns false.
  bool skips(ExtenderClient& client, std::string_view verb, const std::string& error);

  const scheduling::ExtenderQuestion& question_;
  const ExtenderClients& clients_;
  k8sclient::ApiClient& api_;
  const std::stop_token stop_;

  scheduling::ExtenderAnswer answer_;
  std::string pod_;                 // The pod as JSON.
  std::vector<base::Symbol> left_;  // The nodes that all extenders so far have allowed.
  std::unordered_map<base::Symbol, std::string> raw_nodes_;
  bool has_raw_nodes_ = false;
  std::vector<VictimsArgs> candidates_;  // The victims are given as UIDs.
  // Victims that extenders added to the scheduler's own choice, as JSON keyed by UID.
  std::unordered_map<std::string, std::string> other_victims_;
};

}  // namespace stowage::scheduler_cmd
