// FailedPods reports a failed pod as deleted, with its final state. The pod no longer uses
// resources, but its failure may reveal a faulty node. A field selector cannot replace this filter,
// because the API server would then send the deletion with the pod's state from before the failure.
// It is as thread safe as any ReflectorSink, and `next` must outlive it.
#pragma once

#include <algorithm>
#include <iterator>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "k8sclient/watch/reflector_sink.h"
#include "kubeapi/pod.h"

namespace stowage::scheduler_cmd {

class FailedPods final : public k8sclient::ReflectorSink<kubeapi::Pod> {
 public:
  explicit FailedPods(k8sclient::ReflectorSink<kubeapi::Pod>& next) : next_(next) {}

  void replaced(std::vector<Object> items, const std::vector<std::string>& unread,
                const std::string& resource_version) override {
    const auto failed = std::stable_partition(
        items.begin(), items.end(), [](const Object& pod) { return !kubeapi::isTerminal(*pod); });
    for (auto pod = failed; pod != items.end(); ++pod) next_.deleted(*pod);
    items.erase(failed, items.end());
    next_.replaced(std::move(items), unread, resource_version);
  }
  void applied(Object pod) override {
    if (kubeapi::isTerminal(*pod)) {
      next_.deleted(std::move(pod));
    } else {
      next_.applied(std::move(pod));
    }
  }
  void deleted(Object pod) override { next_.deleted(std::move(pod)); }
  void badObject(std::string_view key, std::string_view message) override {
    next_.badObject(key, message);
  }
  void deletedUnread(std::string_view key) override { next_.deletedUnread(key); }

 private:
  k8sclient::ReflectorSink<kubeapi::Pod>& next_;
};

}  // namespace stowage::scheduler_cmd
