// Runs thousands of random steps through a whole Scheduler, and compares it with a naive evaluator.
// The steps change pods, nodes, volumes and volume limits, and add pods of other schedulers. Binds
// succeed, fail or have an unknown outcome, and the watch lags. The test checks that:
//  - a pod is bound only where the naive evaluator allows it, and is reported as unschedulable only
//    if no node is allowed;
//  - once the cluster is idle, no pending pod would fit, which shows that no requeue was missed;
//  - no pod is bound twice, and none of our pods is lost.
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <set>

#include "base/rng.h"
#include "scheduling/plugins/balanced_allocation/balanced_allocation.h"
#include "scheduling/plugins/dynamic_resources/dynamic_resources_args.h"
#include "scheduling/plugins/node_affinity/node_affinity_args.h"
#include "scheduling/plugins/node_resources_fit/node_resources_fit_args.h"
#include "testing/builders/storage_builder.h"
#include "testing/scheduling/naive_cluster.h"
#include "testing/scheduling/random_objects.h"
#include "testing/scheduling/scheduler_harness.h"

namespace stowage::testing {
namespace {

using namespace std::chrono_literals;
using kubeapi::PodPtr;
using scheduling::BindOutcome;

// Odd seeds use a profile with all the scores that depend only on the node, so that each cached
// score is compared with a freshly computed one.
HarnessOptions optionsOf(std::uint64_t seed) {
  HarnessOptions options;
  // The naive evaluator sees a decision only when its bind is sent, so disable bind delays.
  options.profile.args.edit<scheduling::DynamicResourcesArgs>().yield_period = {};
  if (seed % 2 == 0) return options;
  options.profile.at(scheduling::ExtensionPoint::kScore) = {{"NodeResourcesFit", 2},
                                                            {"NodeResourcesBalancedAllocation", 1},
                                                            {"ImageLocality", 1},
                                                            {"NodeAffinity", 1}};
  auto& fit = options.profile.args.edit<scheduling::NodeResourcesFitArgs>();
  fit.strategy = scheduling::NodeResourcesFitArgs::Strategy::kRequestedToCapacityRatio;
  fit.resources = {{"cpu", 2}, {"memory", 1}, {"example.com/gpu", 3}};
  fit.shape = {{0, 1}, {60, 9}, {100, 2}};
  options.profile.args.edit<scheduling::BalancedAllocationArgs>().resources = {
      {"cpu"}, {"memory"}, {"example.com/gpu"}};
  kubeapi::PreferredNodeTerm preferred;
  preferred.weight = 5;
  preferred.term.match_expressions = {{"disk", kubeapi::SelectorOperator::kIn, {"hdd"}}};
  options.profile.args.edit<scheduling::NodeAffinityArgs>().preferred = {preferred};
  return options;
}

constexpr int kClaims = RandomObjects::kClaims;
constexpr const char* kDriver = "csi.example.test";

class Soak {
 public:
  explicit Soak(std::uint64_t seed) : rng_(seed), make_(rng_, seed % 3 == 0), h_(optionsOf(seed)) {
    for (int i = 0; i < kClaims; ++i) setVolume(i, "");
  }

  void step() {
    switch (rng_.below(16)) {
      case 0:
      case 1:
        return addPod();
      case 2:
      case 12:
        return removePod();
      case 3:
        return rng_.below(3) == 0 ? removeNode() : setNode();
      case 4:
        return setNode();
      case 5:
        return rng_.below(2) == 0 ? addForeignPod() : addPod();
      case 6:
        return answerBind(randomOutcome());
      case 7:
        return answerRead();
      case 8:
        return showBound();
      case 9:
        h_.advance(std::chrono::milliseconds(rng_.below(1500)));
        return;
      case 13:
        return changePlaced();
      case 14:
        return setVolumeLimit();
      case 15:
        return setVolume(static_cast<int>(rng_.below(kClaims)), make_.pick({"", "a", "b"}));
      default:
        return decide();
    }
  }

  // Runs until the cluster is idle, and then checks the invariants of an idle cluster.
  void rest(int rounds = 12) {
    // A pod whose backoff ends in the last round still needs a response to its bind request.
    for (int round = 0; round < rounds || !unanswered_.empty(); ++round) {
      while (!unanswered_.empty()) answerBind(BindOutcome::kBound);
      while (!asked().empty()) answerRead();
      while (!unseen_.empty()) showBound();
      while (decideOnce()) {
      }
      h_.advance(3s);
    }
    for (const auto& [name, pod] : pending_) {
      const std::string node = view_.anyFeasible(*pod);
      EXPECT_EQ(node, "") << name << " waits though it fits; last told: " << told_[name];
    }
    EXPECT_EQ(h_.scheduler->assumedPods(), 0U);
    EXPECT_EQ(h_.scheduler->outstandingBinds(), 0U);
    const auto sizes = h_.scheduler->queueCounts();
    EXPECT_EQ(sizes.active + sizes.backoff + sizes.unschedulable + sizes.gated, pending_.size());
    EXPECT_EQ(h_.scheduler->podCount(), placed_.size());
    EXPECT_EQ(h_.scheduler->nodeCount(), view_.nodes().size());
  }

  void freeSome() {
    for (std::size_t i = placed_.size() / 2; i > 0; --i) removePod();
  }

  // Makes a single change, so that no other event can requeue a pod and hide a missed requeue.
  void changeOne() {
    switch (rng_.below(5)) {
      case 0:
        return setVolumeLimit();
      case 1:
        return setNode();
      case 2:
        return removeNode();
      default:
        return changePlaced();
    }
  }

  [[nodiscard]] std::size_t bound() const { return bound_; }
  [[nodiscard]] std::size_t failed() const { return failed_; }

 private:
  void addPod() {
    const std::string name = "p" + std::to_string(next_++);
    const PodPtr pod = rng_.below(8) == 0 ? companion(name) : PodPtr(make_.pod(name));
    pending_[name] = pod;
    h_.add(pod);
  }

  // Returns a pod with required affinity to the pods that share its label. If the node of those
  // pods is full, the new pod stays pending until no placed pod has that label.
  PodBuilder companion(const std::string& name) {
    const std::string kind = make_.pick({"u", "v", "w"});
    return makePod(name)
        .cpu("700m")
        .label("app", kind)
        .affinity("app=" + kind, "kubernetes.io/hostname");
  }

  void addForeignPod() {
    const std::string name = "f" + std::to_string(next_++);
    const PodPtr pod = make_.pod(name).scheduler("other").node(make_.nodeName());
    placed_[name] = pod;
    view_.place(pod, pod->spec.node_name.str());
    h_.add(pod);
  }

  void removePod() {
    auto& from = rng_.below(3) == 0 ? pending_ : placed_;
    if (from.empty()) return;
    auto it = from.begin();
    std::advance(it, static_cast<long>(rng_.below(from.size())));
    const std::string name = it->first;
    const PodPtr pod = it->second;
    from.erase(it);
    view_.remove(*pod);
    unseen_.erase(name);
    on_server_.erase(name);
    gone_.insert(name);
    if (rng_.below(3) == 0 && !pod->spec.node_name.empty()) {
      auto done = std::make_shared<kubeapi::Pod>(*pod);
      done->status.phase = "Succeeded";
      h_.scheduler->handle(scheduling::PodChange{pod, done});
    } else {
      h_.scheduler->handle(scheduling::PodChange{pod, nullptr});
    }
  }

  // Relabels, resizes or starts to terminate a random placed pod.
  void changePlaced() {
    if (placed_.empty()) return;
    auto it = placed_.begin();
    std::advance(it, static_cast<long>(rng_.below(placed_.size())));
    const bool of_companion = rng_.below(3) == 0;
    if (of_companion) {
      const auto found = std::find_if(it, placed_.end(), [](const auto& each) {
        return each.second->spec.affinity.pod_affinity.required.size() == 1;
      });
      if (found != placed_.end()) it = found;
    }
    const PodPtr before = it->second;
    auto after = std::make_shared<kubeapi::Pod>(*before);
    switch (of_companion ? 0 : rng_.below(3)) {
      case 0:
        after->meta.labels.set("app", make_.pick({"x", "y", "z"}));
        break;
      case 1:
        after->spec.containers[0].requests = resources({{"cpu", make_.pick({"100m", "1", "3"})}});
        break;
      default:
        after->meta.deletion_time = base::WallTime(1h);
        break;
    }
    it->second = after;
    view_.place(after, after->spec.node_name.str());
    h_.scheduler->handle(scheduling::PodChange{before, after});
  }

  // The node need not exist, because a CSINode can appear before its node or outlive it.
  void setVolumeLimit() {
    const std::string node = make_.nodeName();
    if (rng_.below(3) == 0) {
      view_.setVolumeLimit(node, std::nullopt);
      h_.lose(makeCsiNode(node));
      return;
    }
    const std::size_t limit = rng_.below(4);
    view_.setVolumeLimit(node, limit);
    h_.see(makeCsiNode(node).driver(kDriver, static_cast<std::int32_t>(limit)));
  }

  void setVolume(int number, const std::string& zone) {
    const std::string claim = "c" + std::to_string(number);
    const std::string name = "pv-" + claim;
    auto volume = makeVolume(name).csi(kDriver, name).claimedBy("default", claim, "uid-" + claim);
    volume.version(std::to_string(++version_));
    if (!zone.empty()) volume.label("topology.kubernetes.io/zone", zone);
    h_.see(volume);
    if (version_ <= kClaims) h_.see(makeClaim(claim).boundTo(name));
    view_.setVolumeZone(claim, zone);
  }

  void setNode() {
    const std::string name = make_.nodeName();
    const kubeapi::NodePtr node = make_.node(name);
    view_.setNode(node);
    h_.scheduler->handle(scheduling::NodeChange{nullptr, node});
  }

  void removeNode() {
    const std::string name = make_.nodeName();
    const auto known = view_.nodes().find(name);
    if (known == view_.nodes().end()) return;
    const kubeapi::NodePtr node = known->second;
    view_.removeNode(name);
    h_.scheduler->handle(scheduling::NodeChange{node, nullptr});
  }

  bool decideOnce() {
    const std::size_t requests = h_.binder.requests.size();
    const std::size_t events = h_.events.events.size();
    h_.binder.full = rng_.below(20) == 0;
    if (!h_.scheduler->scheduleOne()) return false;
    for (std::size_t i = events; i < h_.events.events.size(); ++i) {
      const auto& event = h_.events.events[i];
      const std::string name = event.pod.name.str();
      told_[name] = event.note;
      ++failed_;
      const auto pod = pending_.find(name);
      EXPECT_NE(pod, pending_.end()) << name;
      if (pod == pending_.end()) continue;
      EXPECT_EQ(view_.anyFeasible(*pod->second), "") << name << ": " << event.note;
    }
    if (h_.binder.requests.size() > requests) onBind(h_.binder.requests.back());
    return true;
  }

  void decide() {
    for (std::uint64_t i = rng_.below(4); i > 0; --i) decideOnce();
  }

  void onBind(const scheduling::BindRequest& request) {
    const std::string name = request.pod.name.str();
    ASSERT_TRUE(pending_.contains(name)) << name << " was not waiting";
    EXPECT_FALSE(on_server_.contains(name)) << name << " is bound twice";
    EXPECT_TRUE(view_.feasible(*pending_[name], request.node.str()))
        << name << " on " << request.node.str();
    view_.place(pending_[name], request.node.str());
    unanswered_.push_back(request);
  }

  BindOutcome randomOutcome() {
    switch (rng_.below(8)) {
      case 0:
        return BindOutcome::kRejected;
      case 1:
        return BindOutcome::kUnknown;
      default:
        return BindOutcome::kBound;
    }
  }

  void answerBind(BindOutcome outcome) {
    if (unanswered_.empty()) return;
    const std::size_t at = rng_.below(unanswered_.size());
    const scheduling::BindRequest request = unanswered_[at];
    unanswered_.erase(unanswered_.begin() + static_cast<long>(at));
    const std::string name = request.pod.name.str();
    if (gone_.contains(name)) outcome = BindOutcome::kGone;
    const bool lands =
        outcome == BindOutcome::kBound || (outcome == BindOutcome::kUnknown && rng_.below(2) == 0);
    if (lands) {
      on_server_[name] = request.node.str();
      unseen_.insert(name);
      ++bound_;
      if (rng_.below(2) == 0) showBound();
    } else if (outcome != BindOutcome::kUnknown && pending_.contains(name)) {
      view_.remove(*pending_[name]);
    }
    h_.scheduler->handle(scheduling::BindAnswer{request, outcome, "told so"});
  }

  [[nodiscard]] std::vector<scheduling::PodRef>& asked() { return h_.reader.asked; }

  void answerRead() {
    if (asked().empty()) return;
    const scheduling::PodRef ref = asked().back();
    asked().pop_back();
    const std::string name = ref.name.str();
    if (rng_.below(4) == 0) {
      h_.scheduler->handle(scheduling::PodReadAnswer{ref, std::nullopt});
      return;
    }
    PodPtr answer;
    if (const auto pod = pending_.find(name); pod != pending_.end()) {
      const auto bound = on_server_.find(name);
      answer = bound == on_server_.end() ? pod->second : boundCopy(pod->second, bound->second);
      if (bound == on_server_.end()) {
        view_.remove(*pod->second);
      } else {
        seen(name, answer);
      }
    } else if (const auto placed = placed_.find(name); placed != placed_.end()) {
      answer = placed->second;
    }
    h_.scheduler->handle(scheduling::PodReadAnswer{ref, answer});
  }

  void seen(const std::string& name, const PodPtr& pod) {
    placed_[name] = pod;
    pending_.erase(name);
    unseen_.erase(name);
  }

  void showBound() {
    if (unseen_.empty()) return;
    auto it = unseen_.begin();
    std::advance(it, static_cast<long>(rng_.below(unseen_.size())));
    const std::string name = *it;
    const PodPtr before = pending_.at(name);
    const PodPtr after = boundCopy(before, on_server_.at(name));
    seen(name, after);
    h_.scheduler->handle(scheduling::PodChange{before, after});
  }

  base::Rng rng_;
  RandomObjects make_;
  SchedulerHarness h_;
  NaiveCluster view_;                             // the state that the scheduler should have
  std::map<std::string, PodPtr> pending_;         // pods not yet seen as bound
  std::map<std::string, PodPtr> placed_;          // pods seen as bound
  std::map<std::string, std::string> on_server_;  // the node of each pod that we bound
  std::set<std::string> unseen_;                  // bound pods that the watch has not shown
  std::set<std::string> gone_;
  std::map<std::string, std::string> told_;
  std::vector<scheduling::BindRequest> unanswered_;
  std::size_t next_ = 0;
  int version_ = 0;
  std::size_t bound_ = 0;
  std::size_t failed_ = 0;
};

class SchedulerSoak : public ::testing::TestWithParam<std::uint64_t> {};

TEST_P(SchedulerSoak, AgreesWithTheNaiveEvaluatorAndLosesNothing) {
  Soak soak(GetParam());
  for (int round = 0; round < 4 && !HasFailure(); ++round) {
    for (int i = 0; i < 500 && !HasFailure(); ++i) soak.step();
    soak.rest();
    // Only pod deletions follow, so their queueing hints alone must requeue the pending pods.
    soak.freeSome();
    soak.rest();
    for (int i = 0; i < 50 && !HasFailure(); ++i) {
      soak.changeOne();
      soak.rest(5);
    }
  }
  EXPECT_GT(soak.bound(), 10U);
  EXPECT_GT(soak.failed(), 10U);
}

INSTANTIATE_TEST_SUITE_P(Seeds, SchedulerSoak, ::testing::Range<std::uint64_t>(1, 31));

}  // namespace
}  // namespace stowage::testing
