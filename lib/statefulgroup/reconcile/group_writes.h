// GroupWrites: the calls to the API server of one reconcile of one group. CacheExpectations gets
// each write, so that the next reconcile waits until the caches show it. Not thread safe.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/clock.h"
#include "statefulgroup/ports.h"
#include "statefulgroup/reconcile/cache_expectations.h"
#include "statefulgroup/reconcile/operator_metrics.h"

namespace stowage::statefulgroup {

// The UID and resource version of the object in a response.
struct Identity {
  Symbol uid;
  std::string resource_version;
};
// Returns nullopt if the body is not an API object.
std::optional<Identity> identityOf(std::string_view body);

class GroupWrites {
 public:
  // `group` is the key "ns/name".
  GroupWrites(std::string group, std::string ns, ObjectApi& api, CacheExpectations& expectations,
              base::Clock& clock, OperatorMetrics& metrics);

  Answer create(Resource resource, const std::string& name, std::string_view json);
  // A merge patch. The API server refuses it if the object does not meet the preconditions any
  // more. `changes` is an object without a uid or resourceVersion in its metadata.
  Answer patch(Resource resource, const std::string& name, const Preconditions& preconditions,
               std::string_view changes, std::string_view subresource = {});
  Answer replace(Resource resource, const std::string& name, std::string_view subresource,
                 std::string_view json);
  Answer remove(Resource resource, const std::string& name, const Preconditions& preconditions);
  Answer evict(const std::string& pod, const Preconditions& preconditions);
  // Like patch(), for a change that removes the object from the group's caches.
  Answer giveAway(Resource resource, const std::string& name, const Preconditions& preconditions,
                  std::string_view changes);
  // Another client has changed the object: the next reconcile waits until the caches show its
  // present state.
  void expectInCache(Resource resource, const std::string& name);
  // Reads the object from the API server instead of a cache.
  Answer get(Resource resource, const std::string& name);
  // A page of the objects in the namespace; `next`: the metadata.continue of the page before.
  Answer list(Resource resource, const std::string& next);

  [[nodiscard]] const std::string& group() const { return group_; }
  [[nodiscard]] const std::string& ns() const { return ns_; }
  [[nodiscard]] int count() const { return count_; }  // writes that the API server accepted
  [[nodiscard]] base::Duration lasted() const { return clock_.now() - began_; }

 private:
  [[nodiscard]] ObjectName nameOf(Resource resource, const std::string& name) const;
  Answer written(const ObjectName& object, Answer answer);
  Answer removed(const ObjectName& object, const Preconditions& preconditions, Answer answer);
  Answer readLive(const ObjectName& object);
  static std::string withPreconditions(const Preconditions& preconditions,
                                       std::string_view changes);

  const std::string group_;
  const std::string ns_;
  ObjectApi& api_;
  CacheExpectations& expectations_;
  base::Clock& clock_;
  OperatorMetrics& metrics_;
  const base::SteadyTime began_;
  int count_ = 0;
};

}  // namespace stowage::statefulgroup
