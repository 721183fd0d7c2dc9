// A randomised test in which a user edits a group and reverts each edit at a later step. Hooks run
// for minutes or fail, calls time out, pods are lost, and the operator restarts or has stale
// caches. Hooks that undo each other, such as join and leave, must never run at the same time. Each
// run must end in the state that its last spec describes. If the agents are too old for an edit,
// the remedy that the status names must be enough for that.
#include <gmock/gmock.h>
#include <rapidcheck/gtest.h>

#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/text.h"
#include "testing/statefulgroup/agents_fixture.h"
#include "testing/statefulgroup/end_state.h"

namespace stowage::testing {
namespace {

// Returns a number below `limit`. Without resize(), RapidCheck would draw mostly small numbers in
// its first cases.
int drawBelow(int limit) { return *rc::gen::resize(100, rc::gen::inRange(0, limit)); }

class LifeWithReverts : public GroupWithAgents {
 public:
  LifeWithReverts() {
    if (drawBelow(2) == 0) view.agent_image = SimulatedAgents::kOldImage;
    spec["retainedClaimPolicy"] = "Reuse";
    if (drawBelow(2) == 0) spec["persistentVolumeClaimRetentionPolicy"]["whenScaled"] = "Retain";
    if (drawBelow(4) == 0) spec["startup"]["policy"] = "OrderedReady";
    apply();
    runFor(5);
    view.agent_image = "stowage:new";
    agents.outcome = [](const statefulgroup::HookRequest&) {
      const std::chrono::seconds takes(*rc::gen::resize(100, rc::gen::element(0, 3, 20, 120)));
      return SimulatedAgents::Outcome{takes, drawBelow(4) > 0};
    };
  }

  void step() {
    ++step_;
    revertDueEdits();
    happen();
    operate();
    updateReadiness();
    if (drawBelow(4) > 0) kubelet();
    electLeaders();
    clock.advance(std::chrono::seconds(drawBelow(8)));
    agents.update();
  }

  // Ends all failures and lets the group reach its spec. Edits that have not been reverted yet
  // remain in effect. Nodes may stay cordoned, because that must not prevent any change.
  void calmDown() {
    agents.outcome = nullptr;
    calls_time_out = false;
    failing_.clear();
    if (drawBelow(2) == 0) view.nodes.clear();
    clock.advance(std::chrono::seconds(120));
    for (int round = 0; round < 40; ++round) {
      updateReadiness();
      runFor(5);
      if (condition("Ready") == "True/AllReady" || condition("Hibernated") == "True/Hibernated")
        return;
      followAdvice(round);
      clock.advance(std::chrono::seconds(60));
    }
  }

  std::string story;

 private:
  struct Revert {
    int step = 0;
    Json value;
  };

  void set(const std::string& field, const Json& value) {
    story += "; " + field + "=" + value.dump();
    const Json::json_pointer path(field);
    if (value.is_null()) {
      spec[path.parent_pointer()].erase(path.back());
    } else {
      spec[path] = value;
    }
    apply();
  }

  void followAdvice(int round) {
    if (status().dump().find("its agent is too old") == std::string::npos) return;
    if (!spec.contains("restartTime")) set("/restartTime", base::formatTime(clock.wallNow()));
    if (round != 20) return;
    const Json shards = spec["shards"];
    const Json replicas = spec["replicas"];
    const Json stuck = status();
    set("/shards", stuck["activeShards"]);
    for (const Json& shard : stuck["shards"]) {
      if (shard["members"] > spec["replicas"]) set("/replicas", shard["members"]);
    }
    for (int minute = 0; minute < 15; ++minute) {
      updateReadiness();
      runFor(5);
      clock.advance(std::chrono::seconds(60));
    }
    set("/shards", shards);
    set("/replicas", replicas);
  }

  // If the field already has a pending revert, that revert keeps its original value.
  void editAndRevertLater(const std::string& field, const Json& value) {
    reverts_.try_emplace(
        field, Revert{step_ + 1 + drawBelow(10), spec.value(Json::json_pointer(field), Json())});
    set(field, value);
  }

  void revertDueEdits() {
    std::erase_if(reverts_, [&](const auto& revert) {
      if (revert.second.step > step_) return false;
      set(revert.first, revert.second.value);
      return true;
    });
  }

  void edit() {
    switch (drawBelow(9)) {
      case 0:
      case 1:
        return editAndRevertLater("/replicas", 2 + drawBelow(2));
      case 2:
        return editAndRevertLater("/template/spec/containers/0/image", "example.test/db:2");
      case 3:
        return editAndRevertLater(
            *rc::gen::element("/agent/join", "/agent/postRestart", "/agent/removeShard"),
            {{"command", {"other"}}});
      case 4:
        return editAndRevertLater(
            *rc::gen::element("/agent/leave", "/agent/removeShard", "/agent/switchover"), nullptr);
      case 5:
        return editAndRevertLater("/runPolicy", "Hibernated");
      default:
        return editAndRevertLater("/shards", 1 + drawBelow(kMaxCount));
    }
  }

  void happen() {
    const std::vector<std::string> all = pods();
    const std::string pod = all.empty() ? "" : all.at(drawBelow(static_cast<int>(all.size())));
    switch (drawBelow(16)) {
      case 0:
        return restart();
      case 1:
        story += "; drain " + pod;
        view.nodes["node-of-" + pod].unschedulable = true;
        return cluster.drain(pod);
      case 2:
        story += "; fail " + pod;
        return cluster.end(pod, "Failed");
      case 3:
        story += "; crash " + pod;
        return cluster.crash(pod);
      case 4:
        failing_ = {pod};
        return;
      case 5:
        failing_.clear();
        return view.nodes.clear();
      case 6:
        return clock.advance(std::chrono::seconds(30));
      case 7:
      case 8:
      case 9:
      case 10:
        return edit();
      default:
        return;
    }
  }

  void updateReadiness() {
    unready = failing_;
    if (!is_unready_until_joined_) return;
    for (int shard = 0; shard < kMaxCount; ++shard) {
      for (int ordinal = 0; ordinal < kMaxCount; ++ordinal) {
        const std::string pod = "db-" + std::to_string(shard) + "-" + std::to_string(ordinal);
        if (!agents.members.contains(pod)) unready.insert(pod);
      }
    }
  }

  void operate() {
    calls_time_out = drawBelow(8) == 0;
    if (drawBelow(8) == 0) cluster.crashAfter(drawBelow(5));
    try {
      drawBelow(6) > 0 ? pass() : passOnOldCaches();
    } catch (const OperatorCrash&) {
      restart();
    }
    cluster.crashAfter(std::nullopt);
    for (const std::string& hook : std::exchange(agents.started, {})) story += "; " + hook;
  }

  static constexpr int kMaxCount = 3;  // Of shards, and of replicas.

  // As in etcd, a pod may become ready only after its member has joined.
  const bool is_unready_until_joined_ = drawBelow(3) == 0;
  std::set<std::string> failing_;  // The pods whose readiness probes fail for another reason.
  int step_ = 0;
  std::map<std::string, Revert> reverts_;  // By the JSON pointer of the field.
};

RC_GTEST_PROP(ReconcilerLives, RevertedEditsKeepHooksInOrderAndEndAtTheLastSpec, ()) {
  LifeWithReverts life;
  const auto check = [&](const std::string& fault) {
    if (!fault.empty()) RC_FAIL(fault + ", after: " + life.story + "\n" + life.status().dump());
  };
  const auto check_invariants = [&] {
    for (const std::string& violation : life.checker.violations()) check(violation);
    for (const std::string& violation : life.agents.violations) check(violation);
  };
  for (int steps = 5 + drawBelow(30); steps > 0; --steps) {
    life.step();
    check_invariants();
  }
  life.calmDown();
  check_invariants();
  check(differenceFromSpec(life.cluster));
  check(life.agents.differenceFromPods());
}

}  // namespace
}  // namespace stowage::testing
