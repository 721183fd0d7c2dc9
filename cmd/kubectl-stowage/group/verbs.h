// Implements the verbs for StatefulGroups. Each returns the text to print, or an error. The calls
// block, and are not thread safe. The client and the clock must outlive this object.
#pragma once

#include <functional>
#include <optional>
#include <stop_token>
#include <string>
#include <vector>

#include "base/clock.h"
#include "cmd/kubectl-stowage/group/group_reader.h"
#include "cmd/kubectl-stowage/group/options.h"
#include "k8sclient/rest/api_client.h"

namespace stowage::kubectl {

class Verbs {
 public:
  Verbs(k8sclient::ApiClient& api, base::Clock& clock, const std::string& ns);

  base::Result<std::string> run(const Options& options);
  // Implements `status --watch`. It shows the status after every change, until it is stopped or a
  // read fails.
  base::Status watch(const Options& options, const std::function<void(const std::string&)>& show,
                     const std::stop_token& stop);

 private:
  base::Result<std::string> status(const Options& options);
  base::Result<std::string> history(const Options& options);
  base::Result<std::string> rollback(const Options& options);
  base::Result<std::string> restart(const std::string& name);
  // Sets one field of the spec. It fails if the group has been recreated with another UID.
  base::Status setField(const kubeapi::StatefulGroup& group, const std::string& field,
                        const std::string& value);
  base::Result<std::string> setPaused(const std::string& name, bool paused);
  // `tries` limits how often it starts again because the group has changed meanwhile.
  base::Result<std::string> replace(const Options& options, int tries = 5);
  // Keeps two commands from deleting claims of the group at the same time, because each would rely
  // on the other's member. It fails with kConflict if the group has changed since it was read.
  base::Status lock(const kubeapi::StatefulGroup& group);
  void unlock(const kubeapi::StatefulGroup& group);
  base::Status requestReplacement(const kubeapi::StatefulGroup& group,
                                  const kubeapi::MemberPod& pod,
                                  const std::vector<kubeapi::PersistentVolumeClaimPtr>& claims,
                                  bool dry_run);
  // Call this after a failed patch. Returns an error message if another client has changed or
  // recreated the group since it was read, or else nullopt.
  std::optional<std::string> concurrentChangeOf(const kubeapi::StatefulGroup& group);

  k8sclient::ApiClient& api_;
  base::Clock& clock_;
  const std::string ns_;
  GroupReader reader_;
};

}  // namespace stowage::kubectl
