// A property test for unschedulable pods in random clusters. Every proposal must make the pod
// schedulable, and none of its steps may be unnecessary.
#include "base/rng.h"
#include "testing/scheduling/random_objects.h"
#include "unit/explain/explain_harness.h"

namespace stowage::testing {
namespace {

using explain::Explanation;
using explain::Outcome;
using simulation::VirtualCluster;
using snapshot::ClusterObjects;

constexpr int kPodsInAll = 500;

class RandomCluster {
 public:
  explicit RandomCluster(std::uint64_t seed) : rng_(seed), make_(rng_) {
    objects_.put(makeNamespace("default"));
    addVolumes();
    for (int i = 0; i < 8; ++i) objects_.put(make_.node("n" + std::to_string(i)).build());
    for (int i = 0; i < 40; ++i) objects_.put(make_.pod("p" + std::to_string(i)).build());
  }

  // Schedules all pods that fit, and returns the unschedulable pods. It removes those from the
  // cluster, so that each can be explained on its own.
  std::vector<kubeapi::PodPtr> settle(const simulation::VirtualClusterOptions& options) {
    VirtualCluster cluster(objects_, options);
    cluster.schedule();
    std::vector<kubeapi::PodPtr> waiting;
    ClusterObjects settled = objects_;
    settled.removeWhere<kubeapi::Pod>([](const auto&) { return true; });
    for (const kubeapi::PodPtr& pod : objects_.all<kubeapi::Pod>()) {
      const base::Symbol node = cluster.nodeOf(*pod);
      if (node.empty()) {
        waiting.push_back(pod);
        continue;
      }
      auto placed = std::make_shared<kubeapi::Pod>(*pod);
      placed->spec.node_name = node;
      placed->status.phase = "Running";
      settled.put(kubeapi::PodPtr(placed));
    }
    objects_ = std::move(settled);
    return waiting;
  }

  [[nodiscard]] const ClusterObjects& objects() const { return objects_; }

 private:
  void addVolumes() {
    for (int i = 0; i < RandomObjects::kClaims; ++i) {
      const std::string claim = "c" + std::to_string(i);
      auto volume = makeVolume("pv-" + claim).claimedBy("default", claim, "uid-" + claim);
      volume.phase("Bound");
      if (i % 2 == 1) volume.usableFrom("topology.kubernetes.io/zone", {make_.pick({"a", "b"})});
      objects_.put(volume.build());
      objects_.put(makeClaim(claim).boundTo("pv-" + claim).build());
    }
  }

  base::Rng rng_;
  RandomObjects make_;
  ClusterObjects objects_;
};

class Proposals : public ExplainTest {
 protected:
  // Returns what is wrong with the explanation of an unschedulable pod, or an empty string.
  std::string faultOf(const kubeapi::PodPtr& pod, const Explanation& found) {
    for (const explain::Proposal& proposal : found.proposals) {
      // Any node is accepted, because another node may have the same score as the proposed one.
      if (nodeAfter(pod, proposal).empty()) return textOf(proposal) + ": it still waits";
      // If several steps change the same object, they cannot be left out one by one.
      if (proposal.changes.size() != proposal.steps.size()) continue;
      for (std::size_t i = 0; i < proposal.changes.size(); ++i) {
        explain::Proposal less = proposal;
        less.changes.erase(less.changes.begin() + static_cast<std::ptrdiff_t>(i));
        if (!nodeAfter(pod, less).empty())
          return textOf(proposal) + ": not needed: " + proposal.steps[i].text;
      }
    }
    return {};
  }
};

TEST_F(Proposals, AlwaysMakeThePodSchedulableWithoutNeedlessSteps) {
  constexpr std::size_t kReported = 10;
  int explained = 0;
  int without_proposal = 0;
  std::vector<std::string> faults;
  for (std::uint64_t seed = 1; explained < kPodsInAll && faults.size() < kReported; ++seed) {
    RandomCluster random(seed);
    for (const kubeapi::PodPtr& pod : random.settle(clusterOptions())) {
      objects_ = random.objects();
      objects_.put(pod);
      const Explanation found = answerAbout(pod, {{}, {"stowage-scheduler"}});
      if (found.outcome != Outcome::kFitsNowhere && found.outcome != Outcome::kPreempts) continue;
      ++explained;
      if (found.proposals.empty()) ++without_proposal;
      if (const std::string fault = faultOf(pod, found); !fault.empty())
        faults.push_back("seed " + std::to_string(seed) + ", " + pod->meta.name.str() + ": " +
                         fault);
    }
  }
  EXPECT_THAT(faults, ::testing::IsEmpty());
  // Some pods have so many constraints that no short list of changes helps.
  RecordProperty("without_proposal", without_proposal);
  EXPECT_LE(without_proposal, explained / 100);
}

}  // namespace
}  // namespace stowage::testing
