// NodeOutcomes: what happened to pods after their decision, where the Node object does not show it:
// a kubelet that rejects pods, pods that do not start, containers that fail at once, bindings that
// a policy refuses. A node where that happened is avoided for a while: other nodes on which the pod
// fits go first. It is a preference and never a filter.
//
// Which pods avoid a node:
//   1. the pods of a controller, from the first failure of one of them there;
//   2. all pods of a namespace, when three of its controllers failed there in a row, or are
//      witnesses against the node;
//   3. all pods, when there are witnesses against the node in three namespaces.
// A controller is a witness against a node when its pods failed there and on no other node, and one
// of them runs elsewhere: it has been ready for a minute or has completed. So a workload that fails
// everywhere does not count against any node. A tenant whose pods fail on purpose keeps only pods
// of the tenant's own namespaces off a good node.
//
// The workload itself may be broken. Two rules keep it from trying every node in turn:
//   - if it also succeeds on a node, it avoids that node only after three times as many failures;
//   - without a pod that runs elsewhere, it avoids two nodes, and more only as time passes.
//
// Single-threaded. The caller passes the time in. A full table forgets a controller of the
// namespace that has most of them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/clock.h"
#include "base/symbols.h"
#include "scheduling/outcomes/recent_completions.h"

namespace stowage::scheduling {

using base::Symbol;

struct OutcomeLimits {
  // How long a controller's failures are remembered after the last one.
  base::Duration memory = std::chrono::minutes(10);
  // A pod that has been ready for this long counts as running successfully.
  base::Duration proof = std::chrono::minutes(1);
  base::Duration start = std::chrono::minutes(1);  // How long a pod may take to start.
  // How many controllers or namespaces must fail on a node before other pods avoid it, too.
  std::size_t witnesses = 3;
  std::size_t max_workloads = 1024;
  std::size_t max_nodes = 64;  // The most nodes that are remembered for one controller.
};

class NodeOutcomes {
 public:
  enum class Failure : std::uint8_t {
    kPod,       // the pod failed there
    kUnready,   // the pod was deleted there without having become ready
    kBinding,   // the binding to the node was refused
    kRejected,  // the kubelet did not admit the pod
  };

  explicit NodeOutcomes(OutcomeLimits limits = {}) : limits_(limits) {}

  // Records a failure. `name` is shown to users, as in "Job default/report". `sibling_runs` says
  // that another pod of the workload runs on the node.
  void failed(const Workload& workload, const std::string& name, const Symbol& node,
              Failure failure, base::SteadyTime now, bool sibling_runs = false);
  // The pod waits on the node for its first container. After a minute it counts as a failure, for
  // as long as it waits.
  struct Waiting {
    Workload workload;
    std::string name;
    Symbol node;
    base::SteadyTime since{};
  };
  void waits(const Symbol& uid, Waiting pod);
  // Call this when the pod has started or is gone. Returns true if it had waited for too long.
  bool endWait(const Symbol& uid, base::SteadyTime now);
  // A pod of the workload is on the node, ready or not.
  void seen(const Workload& workload, const Symbol& node, bool ready, base::SteadyTime now);
  // Records the readiness of a pod that has been in a crash loop on the node. If it stays ready,
  // the node was not the cause, and the failures there are forgotten.
  void restarted(const Workload& workload, const Symbol& node, bool ready, base::SteadyTime now);
  // A pod of the namespace has become ready on the node, or has ceased to be.
  void readinessChanged(const Symbol& ns, const Symbol& node, bool ready, base::SteadyTime now);
  // A pod of the workload has succeeded on the node.
  void completed(const Workload& workload, const Symbol& node, base::SteadyTime now);
  // The node has been deleted. A new one of the same name starts without failures.
  void forgetNode(const Symbol& node);

  // Returns true if no pod has failed or is waiting to start, so that no node is avoided.
  [[nodiscard]] bool empty() const { return records_.empty() && waiting_.empty(); }
  [[nodiscard]] std::size_t workloads() const { return records_.size(); }

  // The nodes that pods of the workload avoid, the least bad one first: the one with the fewest
  // failures; of those with three or more, the one whose last failure is longest ago.
  [[nodiscard]] std::vector<Symbol> avoidedBy(const Workload& workload, base::SteadyTime now);

  // Adds the nodes to which the API server has recently refused to bind a pod of the workload.
  void addRefusedNodes(const Workload& workload, base::SteadyTime now,
                       std::set<Symbol>& nodes) const;

  // For administrators: nodes on which three pods or more have failed or were refused, while pods
  // of their controllers run elsewhere; and which pods avoid each node.
  enum class Scope : std::uint8_t { kControllers, kNamespaces, kAll };
  struct BadNode {
    Symbol node;
    Scope avoided_by = Scope::kControllers;
    std::size_t pods = 0;  // that failed
    // The number of controllers of these pods. It is 0 if the only evidence is that some pod of
    // their namespace runs elsewhere.
    std::size_t controllers = 0;
    std::string example;  // the name of one of the controllers
    // The node may be good: the pods may still be pulling an image, or all be broken themselves.
    bool suspected = false;
  };
  [[nodiscard]] std::vector<BadNode> badNodes(base::SteadyTime now);

  // What counts against one node, for its debug page.
  struct Remembered {
    std::string workload;
    std::uint32_t failures = 0;
    base::Duration age{};  // the time since the last failure
    bool witness = false;
  };
  [[nodiscard]] std::vector<Remembered> on(const Symbol& node, base::SteadyTime now);

  // All that is remembered of one workload, with ages instead of times: for snapshots. Pods that
  // wait are not in it: their objects show them.
  struct Saved {
    struct OnNode {
      Symbol node;
      std::uint32_t failures = 0;
      std::uint32_t failed_pods = 0;  // how many of the failures were failed or rejected pods
      std::uint32_t refused = 0;      // how many were refused bindings
      base::Duration age{};           // the time since the last failure
      bool rejected = false;
      bool beside_success = false;
    };
    Workload workload;
    std::string name;
    std::vector<OnNode> nodes;  // the oldest first
    Symbol runs_on;             // another node on which a pod of the workload runs, or empty
    base::Duration runs_for{};
    base::Duration fails_for{};  // since the first failure
  };
  [[nodiscard]] std::vector<Saved> save(base::SteadyTime now) const;
  // Replaces all failures. What exceeds the limits is left out.
  void restore(const std::vector<Saved>& saved, base::SteadyTime now);

 private:
  struct OnNode {
    Symbol node;
    std::uint32_t failures = 0;
    std::uint32_t failed_pods = 0;  // how many of the failures were failed or rejected pods
    std::uint32_t refused = 0;      // how many were refused bindings
    base::SteadyTime last{};
    bool rejected = false;        // the kubelet did not admit one of the pods
    bool beside_success = false;  // the workload also succeeds on the node
    std::uint32_t stuck = 0;      // pods that are overdue to start; `failures` excludes them
    // When a pod that was in a crash loop on this node became ready.
    std::optional<base::SteadyTime> ready_since = {};
  };
  // The record of a namespace counts one failure for each controller that fails on a node.
  struct Record {
    std::string name;
    std::vector<OnNode> nodes;  // those with failures; the oldest first
    base::SteadyTime first{};   // the time of the first failure
    base::SteadyTime last{};
    // If runs_since is set, a pod has been ready since then on runs_on, which is not in `nodes`.
    Symbol runs_on;
    std::optional<base::SteadyTime> runs_since;
  };
  struct Accused {
    std::map<Symbol, std::size_t> controllers;  // witnesses, by namespace
    BadNode summary;
  };

  Record& recordOf(const Workload& workload, base::SteadyTime now);
  void forgetOneOfTheLargestNamespace();
  void forgetExpired(base::SteadyTime now);
  const OnNode& addFailure(const Workload& workload, const std::string& name, const Symbol& node,
                           Failure failure, base::SteadyTime now, bool sibling_runs);
  // Counts a pod that is overdue to start. Returns false if the pod is ignored.
  bool addStuck(const Workload& workload, const Waiting& pod, base::SteadyTime now);
  void countStuckPods(base::SteadyTime now);
  void addCompletion(const Workload& workload, const Symbol& node, base::SteadyTime now);
  [[nodiscard]] bool isExpired(const OnNode& on, base::SteadyTime now) const;
  // These failures are enough for the workload to avoid the node.
  [[nodiscard]] bool counts(const Workload& workload, const OnNode& on, base::SteadyTime now) const;
  [[nodiscard]] bool runsElsewhere(const Record& record, base::SteadyTime now) const;
  // Its pods failed on one node only, and one of them runs elsewhere.
  [[nodiscard]] bool failsOnOneNode(const Workload& workload, const Record& record,
                                    base::SteadyTime now) const;
  [[nodiscard]] bool isWitness(const Workload& workload, const Record& record,
                               base::SteadyTime now) const;
  // The nodes that the workload avoids for its own failures, the least bad one first.
  [[nodiscard]] std::vector<OnNode> ownNodes(const Workload& workload, base::SteadyTime now) const;
  [[nodiscard]] bool avoidedByNamespace(const Accused& accused, const Symbol& ns) const;
  // Brings accused_ and the numbers of stuck pods up to date; they may be a second old.
  void hearWitnesses(base::SteadyTime now);
  void hearNamespaces(base::SteadyTime now);

  const OutcomeLimits limits_;
  std::map<Workload, Record> records_;
  std::map<Symbol, Waiting> waiting_;  // by uid
  RecentCompletions completions_;
  std::map<Symbol, Accused> accused_;  // by node
  base::SteadyTime heard_until_{};     // accused_ is not recomputed before this time.
};

}  // namespace stowage::scheduling
