// SucceededMembers passes on only those succeeded pods that count toward a gang. It is as thread
// safe as any ReflectorSink, and `next` must outlive it.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "k8sclient/watch/reflector_sink.h"
#include "scheduling/cache/gangs/membership.h"

namespace stowage::scheduler_cmd {

class SucceededMembers final : public k8sclient::ReflectorSink<kubeapi::Pod> {
 public:
  explicit SucceededMembers(k8sclient::ReflectorSink<kubeapi::Pod>& next) : next_(next) {}

  void replaced(std::vector<Object> items, const std::vector<std::string>& unread,
                const std::string& resource_version) override {
    std::erase_if(items, [](const Object& pod) { return !scheduling::gangRunOf(*pod); });
    next_.replaced(std::move(items), unread, resource_version);
  }
  void applied(Object pod) override {
    if (!scheduling::gangRunOf(*pod)) return deleted(std::move(pod));
    next_.applied(std::move(pod));
  }
  // Deletes by key, so that the cache reports its own copy, which still names the gang.
  void deleted(Object pod) override { next_.deletedUnread(kubeapi::objectKey(pod->meta)); }
  void badObject(std::string_view key, std::string_view message) override {
    next_.badObject(key, message);
  }
  void deletedUnread(std::string_view key) override { next_.deletedUnread(key); }

 private:
  k8sclient::ReflectorSink<kubeapi::Pod>& next_;
};

}  // namespace stowage::scheduler_cmd
