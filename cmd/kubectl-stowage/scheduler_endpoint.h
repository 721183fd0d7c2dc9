// A client for the HTTPS port of a running stowage-scheduler. It gets the rebalancer's plan, and
// explanations of pods for users who may not list nodes. Requests carry the token of the user's
// kubeconfig. It is not thread safe.
#pragma once

#include <string>

#include "cmd/kubectl-stowage/command.h"
#include "explain/explanation.h"
#include "explain/pod_selection.h"
#include "k8sclient/config/client_config.h"

namespace stowage::kubectl {

class SchedulerEndpoint {
 public:
  // Adds --scheduler-url, and the flags for verifying the scheduler's certificate.
  void addFlags(CLI::App& app);
  [[nodiscard]] bool given() const { return !url_.empty(); }
  // Returns what is wrong with the parsed flags and what to type instead, or an empty string.
  [[nodiscard]] std::string validate() const;

  base::Result<std::string> get(Session& session, const std::string& path,
                                k8sclient::Query query = {}) const;
  base::Result<explain::Explanation> explainPod(Session& session,
                                                const explain::PodReference& reference,
                                                bool as_kube) const;

 private:
  [[nodiscard]] base::Result<k8sclient::ClientConfig> configWith(std::string token) const;

  std::string url_;
  std::string ca_file_;
  bool insecure_ = false;
};

}  // namespace stowage::kubectl
