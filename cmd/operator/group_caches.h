// GroupCaches: an informer for every resource that a StatefulGroup consists of. Reconciles read
// their caches, and each change is reported for the groups that it concerns:
//
//   informer --> onChange() --> Changed --> ControlLoop::add() --> Reconciler::reconcile()
//
// The label stowage.dev/group names the group of a pod; owner references do not count here.
// App::Impl::wire() in app.cc connects Changed to the ControlLoop.
//
// First lists are consistent reads: a watch cache that lags could still show deleted objects.
// Thread safety: start() and stop() from one owner; the rest from any thread.
// Ownership: api, clock and metrics outlive it.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/clock.h"
#include "base/metric_sink.h"
#include "base/status.h"
#include "k8sclient/rest/api_client.h"
#include "statefulgroup/observed.h"

namespace stowage::operator_cmd {

class GroupCaches final : public statefulgroup::GroupView {
 public:
  // Called on a watch thread when a group ("ns/name") needs a reconcile, so it must not block.
  // `initial` is true for objects of the first list.
  using Changed = std::function<void(const std::string& key, bool initial)>;
  // A pod ("ns/name") was created or deleted, or its role may have changed. May be empty.
  using PodChanged = std::function<void(const std::string& pod_key)>;
  // The role that the pod with that uid reported last. May be empty.
  using RoleOf =
      std::function<std::optional<statefulgroup::ObservedRole>(const base::Symbol& pod_uid)>;

  // An empty `ns` watches all namespaces. `scheduler` is the default schedulerName of members.
  GroupCaches(k8sclient::ApiClient& api, const std::string& ns, std::string scheduler,
              base::Clock& clock, std::uint64_t seed, base::MetricSink& metrics, Changed changed,
              PodChanged pod_changed, RoleOf role_of);
  ~GroupCaches() override;
  GroupCaches(const GroupCaches&) = delete;
  GroupCaches& operator=(const GroupCaches&) = delete;

  void start();
  void stop();

  // These serve the health checks. A resource is synced once its first list has arrived.
  [[nodiscard]] std::vector<std::string> resources() const;
  [[nodiscard]] base::Status synced(const std::string& resource) const;
  [[nodiscard]] bool allSynced() const;

  [[nodiscard]] std::optional<statefulgroup::Observed> observe(
      const std::string& ns, const std::string& name) const override;
  // These look up a pod by "ns/name", and a group by a pod's label. They return null if it is not
  // cached.
  [[nodiscard]] kubeapi::MemberPodPtr pod(const std::string& key) const;
  [[nodiscard]] kubeapi::StatefulGroupPtr groupOf(const kubeapi::MemberPod& pod) const;
  [[nodiscard]] std::vector<kubeapi::MemberPodPtr> shardOf(const kubeapi::MemberPod& pod) const;
  // Returns true if the pod's shard has no ready leader, or its leader was asked to switch over.
  [[nodiscard]] bool awaitsLeader(const kubeapi::MemberPod& pod) const;
  // These return the keys and the objects of all groups.
  [[nodiscard]] std::vector<std::string> keys() const;
  [[nodiscard]] std::vector<kubeapi::StatefulGroupPtr> groups() const;
  // Returns the keys of all pods that have the group label.
  [[nodiscard]] std::vector<std::string> podKeys() const;
  // Counts the quarantined claims by group key. Groups without any are omitted.
  [[nodiscard]] std::map<std::string, int> quarantinedClaims() const;

 private:
  class Informers;
  const std::string scheduler_;
  std::unique_ptr<Informers> informers_;
};

}  // namespace stowage::operator_cmd
