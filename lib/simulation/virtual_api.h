// VirtualApi: the API server as the ports of the scheduler see it. It keeps what the scheduler
// asks for until the VirtualCluster answers, since ports answer after the call. Not thread safe.
#pragma once

#include <string>
#include <unordered_map>
#include <utility>
#include <variant>
#include <vector>

#include "scheduling/ports.h"

namespace stowage::simulation {

class VirtualApi final : public scheduling::Binder,
                         public scheduling::PodStatusWriter,
                         public scheduling::EventSink,
                         public scheduling::Evictor,
                         public scheduling::ObjectWriter {
 public:
  // In the order in which they were made.
  using Request = std::variant<scheduling::BindRequest, scheduling::PodStatusPatch,
                               scheduling::Eviction, scheduling::ObjectWrite>;
  std::vector<Request> takeRequests() { return std::exchange(requests_, {}); }

  // What users would read of a waiting pod; "" when the scheduler has said nothing.
  [[nodiscard]] std::string messageOf(const base::Symbol& uid) const {
    const auto found = messages_.find(uid);
    return found == messages_.end() ? "" : found->second;
  }
  void forget(const base::Symbol& uid) { messages_.erase(uid); }

  bool bind(const scheduling::BindRequest& request) override {
    requests_.emplace_back(request);
    return true;
  }
  void patchStatus(const scheduling::PodStatusPatch& patch) override {
    if (!patch.message.empty()) messages_[patch.pod.uid] = patch.message;
  }
  void record(const scheduling::PodEvent& event) override {
    if (event.reason == "FailedScheduling") messages_[event.pod.uid] = event.note;
  }
  void recordNode(const scheduling::NodeEvent& /*event*/) override {}
  bool nominate(const scheduling::PodStatusPatch& patch) override {
    patchStatus(patch);
    requests_.emplace_back(patch);
    return true;
  }
  bool evict(const scheduling::Eviction& eviction) override {
    requests_.emplace_back(eviction);
    return true;
  }
  bool write(const scheduling::ObjectWrite& write) override {
    // Nothing here reads the status of a PodGroup.
    if (write.plugin.view() != "GangScheduling") requests_.emplace_back(write);
    return true;
  }

 private:
  std::vector<Request> requests_;
  std::unordered_map<base::Symbol, std::string> messages_;  // by uid of the pod
};

}  // namespace stowage::simulation
