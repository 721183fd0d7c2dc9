// HookExplorer follows one edit of a group through every sequence of up to a given number of
// faults. It runs the real planner, hooks, role rules and agent logic on a simulated cluster.
//
// A step is one reconcile, followed by the kubelets and by elections. A hook takes two or three.
// Between any two steps, any of the chosen faults may happen. A lasting fault continues until the
// group has stopped changing, all timeouts have expired, and it has stopped again.
//
// It checks that:
// - no write and no start of a hook breaks an invariant;
// - no pod is removed while it runs a `leave`, or may be receiving the data of one;
// - if a lasting fault keeps the group from its spec, the status shows one of the expected waits;
// - once the faults have ended, the group reaches its spec, and the application agrees with it.
//
// States that differ only in times, uids and messages count as one. Not thread safe.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <vector>

#include "testing/statefulgroup/agents_fixture.h"

namespace stowage::testing {

enum class HookFault : std::uint8_t {
  kRevert,      // The user reverts the edit, or repeats it.
  kRestart,     // The operator restarts.
  kCrash,       // It crashes before the second or any later write of a reconcile.
  kLostAnswer,  // The calls of one reconcile arrive, but their answers do not.
  kFastHook,    // The hooks that one reconcile starts end within their calls.
  kLostPod,
  // The remaining faults last.
  kSlowHooks,
  kLongLeave,  // A `leave` does not end, and the pod that runs it is unready meanwhile.
  kFailingHooks,
  kLostAnswers,
  kRefusedRecord,   // A policy refuses pods with the annotation stowage.dev/last-hook.
  kRefusedPatches,  // A policy refuses all changes of pods.
  kUnreachableNode,
  kDrain,
  kUnreadyPod,
};

class HookExplorer : private GroupWithAgents {
 public:
  struct Story {
    Json before;  // These are merge patches for the spec of GroupWithAgents.
    Json edit;
    Json with_revert = Json::object();  // A change that the user makes when reverting the edit.
  };
  // While `fault` lasts, the group may wait with `text` in its status.
  struct Wait {
    HookFault fault;
    std::string text;
  };

  HookExplorer(const Story& story, std::vector<HookFault> faults, std::vector<Wait> waits);

  // Returns the first violation with the steps that led to it, or "".
  std::string explore(int max_faults);
  [[nodiscard]] std::size_t states() const { return covered_.size(); }
  // Returns how many violations were accepted because no operator could have avoided them.
  [[nodiscard]] std::size_t excused() const { return excused_; }
  [[nodiscard]] int mostSteps() const { return most_steps_; }

 private:
  struct Fault {
    HookFault kind{};
    std::string pod = {};
    int writes = 0;
    friend auto operator<=>(const Fault&, const Fault&) = default;
  };
  struct Course {
    std::set<Fault> lasting;
    int timeouts = 0;  // How often all timeouts have expired during the lasting faults.
    bool is_reverted = false;
    // The operator has restarted after a policy refused the record of a call, so I17 cannot hold.
    bool has_lost_record = false;
    int steps = 0;
    std::string log;
  };
  struct Snapshot {
    SimulatedCluster cluster;
    SimulatedView view;
    SimulatedAgents agents;
    statefulgroup::GroupMemory memory;
    std::map<std::string, int> terms;
    base::SteadyTime now;
    Course course;
    int next_writes = 0;  // How many writes the next reconcile makes without a fault.
  };

  void search(int faults_left);
  std::vector<Snapshot> runToEnd(int faults_left);
  bool passTime(int& stalls);
  [[nodiscard]] std::vector<Fault> faultsAt(const Snapshot& snapshot) const;
  void inject(const Fault& fault);
  // Takes one step, with a fault that happens within it, if any.
  void step(std::optional<HookFault> fault = std::nullopt, int writes = 0);
  void applyLastingFaults();
  void restartOperator();
  [[nodiscard]] bool lasts(HookFault kind) const;
  [[nodiscard]] std::string difference() const;
  [[nodiscard]] bool isWaitExplained() const;
  void checkRemoval(const std::string& pod);
  void fail(const std::string& what);
  std::size_t fingerprint();
  Snapshot save();
  void load(const Snapshot& snapshot);

  const std::vector<HookFault> faults_;
  const std::vector<Wait> waits_;
  Json before_;
  Json edited_;
  Course course_;
  // For each state that is known to reach the spec: how many further faults are explored from it.
  std::unordered_map<std::size_t, int> covered_;
  std::size_t excused_ = 0;
  std::vector<std::string> followers_while_hooks_hung_;  // At the start of this step.
  int most_steps_ = 0;
  std::string violation_;
};

}  // namespace stowage::testing
