// StateDump: the scheduler's state for debugging: waiting pods and why they wait, nodes and their
// pods. Plain values, bounded by the request's limit. Taken between two decisions, so that it shows
// one moment. Source of the idea: kube-scheduler
// backend/cache/debugger/dumper.go, v1.36.3, which writes all of it into the log.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/clock.h"
#include "base/symbols.h"
#include "scheduling/outcomes/node_outcomes.h"
#include "scheduling/queue/queued_pod.h"
#include "scheduling/queue/scheduling_queue.h"

namespace stowage::scheduling {

struct DumpRequest {
  enum class What : std::uint8_t { kQueue, kNodes };
  What what = What::kQueue;
  std::size_t limit = 500;  // Limits the listed pods or nodes, but not the totals.
  std::string ns;           // If set, kQueue lists only the pods of this namespace.
  std::string name;         // If set, selects one pod or node. A node is then listed with its pods.
  bool verify = false;      // recompute every sum of the cache: linear in the cluster
};

struct WaitingPod {
  kubeapi::PodPtr pod;
  std::string profile;
  Place place = Place::kNone;
  std::uint32_t attempts = 0;
  base::Duration waited{};  // The time since the first attempt, or else since it was queued.
  base::Duration backoff_left{};
  std::vector<std::string> unschedulable_plugins;
  base::Symbol promised;  // the nominated node
};

struct DumpedNode {
  struct Resource {
    base::Symbol name;
    std::int64_t allocatable = 0;  // cpu in milli-cores, others in whole units
    std::int64_t requested = 0;
  };
  struct Pod {
    kubeapi::PodPtr pod;
    bool assumed = false;
  };
  base::Symbol name;
  std::size_t pod_count = 0;
  std::vector<Resource> resources;
  std::vector<Pod> pods;  // The following lists are filled only if the request names the node.
  std::vector<kubeapi::PodPtr> promised;           // The pods with capacity reserved on the node.
  std::vector<NodeOutcomes::Remembered> failures;  // Why some workloads avoid the node.
};

struct StateDump {
  QueueCounts queue;
  std::size_t waiting = 0;  // pods of our profiles that are not bound, also those in flight
  std::size_t nodes = 0, pods = 0, assumed = 0;
  std::optional<bool> consistent;  // The result of the cache check, if `verify` was requested.
  std::vector<WaitingPod> waiting_pods;
  std::vector<DumpedNode> shown_nodes;
};

struct Context;
StateDump dumpState(Context& context, const DumpRequest& request);

}  // namespace stowage::scheduling
