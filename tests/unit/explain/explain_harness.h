// The fixture for tests of `explain`. It applies each proposal to a fresh copy of the cluster, and
// checks that the pod is then scheduled.
#pragma once

#include <gmock/gmock.h>

#include <memory>
#include <string>
#include <utility>

#include "explain/explain.h"
#include "scheduling/framework/profile.h"
#include "testing/builders/node_builder.h"
#include "testing/builders/pod_builder.h"
#include "testing/builders/storage_builder.h"

namespace stowage::testing {

// Joins the steps of a proposal into one line.
inline std::string textOf(const explain::Proposal& proposal) {
  std::string text;
  for (const explain::Step& step : proposal.steps) text += (text.empty() ? "" : "; ") + step.text;
  return text;
}
class ExplainTest : public ::testing::Test {
 protected:
  template <typename Built>
  void add(const Built& built) {
    objects_.put(built.build());
  }

  // Explains the pod, and checks that each proposal makes it schedulable. The default options
  // assume that the pod's scheduler is running.
  explain::Explanation explainPod(std::string_view name, const explain::ExplainOptions& options = {
                                                             {}, {"stowage-scheduler"}}) {
    const auto pod = objects_.find<kubeapi::Pod>("default", name);
    explain::Explanation found = answerAbout(pod, options);
    for (const explain::Proposal& proposal : found.proposals)
      EXPECT_EQ(nodeAfter(pod, proposal), proposal.node) << textOf(proposal);
    return found;
  }

  explain::Explanation answerAbout(const kubeapi::PodPtr& pod,
                                   const explain::ExplainOptions& options) {
    simulation::VirtualCluster cluster(objects_, clusterOptions());
    const explain::ClusterFacts facts(objects_, clusterOptions().features);
    return explain::explain(cluster, facts, pod, options);
  }

  // Applies the proposal, and returns the node that the pod then gets without preemption.
  base::Symbol nodeAfter(const kubeapi::PodPtr& pod, const explain::Proposal& proposal) {
    simulation::VirtualClusterOptions options = clusterOptions();
    options.preemption = false;
    simulation::VirtualCluster cluster(objects_, options);
    for (const auto& change : proposal.changes)
      std::visit([&](const auto& each) { cluster.apply(each); }, change);
    cluster.schedule();
    return cluster.nodeOf(*pod);
  }

  static simulation::VirtualClusterOptions clusterOptions() {
    simulation::VirtualClusterOptions options;
    options.profiles = {scheduling::defaultProfile("stowage-scheduler")};
    return options;
  }

  snapshot::ClusterObjects objects_;
};

inline std::vector<std::string> textsOf(const explain::Explanation& explanation) {
  std::vector<std::string> texts;
  for (const auto& proposal : explanation.proposals) texts.push_back(textOf(proposal));
  return texts;
}

}  // namespace stowage::testing
