// ProfileRunner schedules pods with one profile. It combines the plugins (ProfilePlugins), the
// search that runs them over the nodes (NodeSearch) and the explanation of results (Diagnosis).
// Results are cached per shape, the set of scheduling requirements that similar pods share.
// Single-threaded; the ClusterCache outlives it.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "scheduling/cache/cluster_cache.h"
#include "scheduling/framework/diagnosis.h"
#include "scheduling/framework/hint_observer.h"
#include "scheduling/framework/node_search.h"
#include "scheduling/framework/profile.h"
#include "scheduling/framework/profile_plugins.h"
#include "scheduling/shapes/recent_arrivals.h"

namespace stowage::scheduling {

class ProfileRunner final {
 public:
  // `clock` times the decisions. If it is null, nothing is measured.
  ProfileRunner(Profile profile, ClusterCache& cache, std::size_t max_shapes, bool verify,
                const base::Clock* clock = nullptr);

  [[nodiscard]] const std::string& schedulerName() const { return profile_.scheduler_name; }
  [[nodiscard]] const Profile& profile() const { return profile_; }
  [[nodiscard]] const ProfilePlugins& plugins() const { return plugins_; }
  NodeSearch& search() { return search_; }
  [[nodiscard]] const NodeSearch& search() const { return search_; }
  Diagnosis diagnosis() { return {plugins_, search_, cache_}; }

  // Called when the configuration no longer has this profile. Bindings that have begun go on, new
  // attempts are not made.
  void retire() { retired_ = true; }
  [[nodiscard]] bool retired() const { return retired_; }

  ShapeTable& shapes() { return search_.shapes(); }
  // The shape of a new pod. Counts the pod as a user of the shape.
  ShapeId acquireShape(const kubeapi::Pod& pod);
  // Returns whether other objects, such as claims, can change the pod's shape.
  [[nodiscard]] bool dependsOnOtherObjects(const kubeapi::Pod& pod, ShapeId id) const;
  struct Refusal {
    PluginId plugin = 0;
    std::string message;
  };
  [[nodiscard]] std::optional<Refusal> refusal(const kubeapi::Pod& pod, ShapeId id) const;
  // Called when a node offers a resource that no node had before. Prepares again the shapes that
  // request unknown resources.
  void resourceAppeared();

  // The shape of a pod until the trial ends. It is `id`, unless the trial has allocated a claim
  // that the pod shares.
  ShapeId shapeIn(Trial& trial, const kubeapi::Pod& pod, ShapeId id);
  // Puts a pod on a node that takes it, with its volumes and devices, until the trial ends.
  void putOn(Trial& trial, const kubeapi::PodPtr& pod, ShapeId id, placement::NodeIndex node);

  // Records an arrival, which is the first attempt to place a pod.
  void arrived(ShapeId shape);
  // Returns the recent arrivals that scores depend on, oldest first.
  [[nodiscard]] std::vector<kubeapi::PodPtr> arrivals() const { return arrivals_.list(); }
  // Replaces the recorded arrivals, so that scores depend only on the cluster and on these pods.
  void setArrivals(const std::vector<kubeapi::PodPtr>& pods);

  // The node-local filters whose queueing hint says that a waiting pod of this shape, which they
  // rejected, may fit after the event. `observer` may be null; it is called for each hint.
  PluginSet nodeLocalHints(ShapeId shape, const ClusterEvent& event,
                           HintObserver* observer = nullptr) const;

 private:
  const Profile profile_;
  ClusterCache& cache_;
  const base::Clock* clock_;
  ProfilePlugins plugins_;
  NodeSearch search_;
  RecentArrivals arrivals_;
  bool retired_ = false;
};

}  // namespace stowage::scheduling
