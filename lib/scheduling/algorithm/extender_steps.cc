#include "scheduling/algorithm/extender_steps.h"

#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "scheduling/algorithm/preemption/victim_order.h"
#include "scheduling/extenders/extender_interest.h"

namespace stowage::scheduling {
namespace {

using placement::NodeIndex;

// Null when the pod is not on that node.
kubeapi::PodPtr podOn(const NodeInfo& node, const Symbol& uid) {
  const auto found = std::find_if(node.pods.begin(), node.pods.end(), [&](const CachedPod* each) {
    return each->pod->meta.uid == uid;
  });
  return found == node.pods.end() ? nullptr : (*found)->pod;
}

// Text: kube-scheduler extender.go (convertPodUIDToPod), v1.36.3.
std::string cannotPreempt(const Symbol& uid, const Symbol& node, std::string_view why) {
  std::string text =
      "extender claims to preempt pod (UID: " + uid.str() + ") on node: " + node.str();
  return text.append(", ").append(why);
}

// Checks a candidate from an extender's answer against the current cluster. Returns nullopt if it
// is outdated. kube-scheduler evicts any pod on the node that an extender names, but Stowage
// requires a lower priority than the preemptor's.
Step<std::optional<Candidate>> candidateFrom(const ClusterView& view, const kubeapi::Pod& preemptor,
                                             const ExtenderAnswer::Victims& named,
                                             bool is_candidate_now) {
  Candidate candidate;
  candidate.node = view.cache.state().findNode(named.node);
  if (candidate.node == placement::kNoNode) return std::optional<Candidate>();
  candidate.victims.outcome = Victims::Outcome::kFound;
  candidate.victims.violations =
      static_cast<std::size_t>(std::max<std::int64_t>(named.violations, 0));
  std::vector<kubeapi::PodPtr>& victims = candidate.victims.pods;
  bool some_left = false;
  for (const Symbol& uid : named.pods) {
    kubeapi::PodPtr pod = podOn(view.cache.nodeAt(candidate.node), uid);
    if (pod == nullptr && view.cache.find(uid) == nullptr) {
      some_left = true;  // deleted since the extenders were asked
      continue;
    }
    if (pod == nullptr) {
      return endWith(
          Failed{cannotPreempt(uid, named.node, "but the pod is not found on that node")});
    }
    if (pod->spec.priority >= preemptor.spec.priority) {
      return endWith(Failed{cannotPreempt(uid, named.node, "whose priority is not lower")});
    }
    victims.push_back(std::move(pod));
  }
  // Other pods may have taken the resources of the victims that left. Evicting the rest would then
  // be in vain.
  if (victims.empty() || (some_left && !is_candidate_now)) return std::optional<Candidate>();
  std::sort(victims.begin(), victims.end(),
            [](const auto& a, const auto& b) { return moreImportant(*a, *b); });
  return std::optional<Candidate>(std::move(candidate));
}

}  // namespace

Step<bool> extendersAllowNominatedNode(const ClusterView& view, const PodToPlace& pod,
                                       NodeIndex node) {
  InterestedExtenders interested = interestedIn(view.extenders, pod.pod);
  if (interested.filters.empty()) return true;
  const Symbol& name = view.cache.nodeAt(node).name;
  if (pod.answers != nullptr) {
    if (pod.answers->nominated_node == name) return pod.answers->nominated_node_allowed;
    if (pod.answers->nodes) return false;  // this attempt compares all nodes already
  }
  AskExtenders ask;
  ask.topic = ExtenderTopic::kNominatedNode;
  ask.question.extenders = std::move(interested.filters);
  ask.question.nodes = {name};
  ask.question.score = false;
  return endWith(std::move(ask));
}

Step<std::optional<ExtenderResults>> findNodesThatPassExtenders(
    const ClusterView& view, ProfileRunner& profile, const Attempt& attempt,
    std::span<const NodeFilterResult> blocked, const PodToPlace& pod) {
  std::optional<ExtenderResults> results;
  if (view.extenders.empty()) return results;
  InterestedExtenders interested = interestedIn(view.extenders, pod.pod);
  if (interested.deciders.empty()) return results;
  const auto feasible = profile.search().feasibleNodes(attempt, blocked);
  if (feasible.empty() || (feasible.size() == 1 && interested.filters.empty())) return results;
  if (pod.answers != nullptr && pod.answers->nodes) {
    const ExtenderAnswer& answer = *pod.answers->nodes;
    if (!answer.error.empty()) return endWith(Failed{answer.error});
    results = resultsFrom(answer, feasible, view.cache.state());
    // Only nodes that extenders have not seen are left: ask again.
    const bool outdated = !results->any_allowed && results->any_unasked;
    if (!outdated) return results;
  }
  AskExtenders ask;
  ask.topic = ExtenderTopic::kNodes;
  ask.question.extenders = std::move(interested.deciders);
  for (const NodeIndex node : feasible) {
    ask.question.nodes.push_back(view.cache.nodeAt(node).name);
  }
  return endWith(std::move(ask));
}

Step<std::vector<Candidate>> callExtenders(const ClusterView& view, const PodToPlace& pod,
                                           std::vector<Candidate> candidates) {
  InterestedExtenders interested = interestedIn(view.extenders, pod.pod);
  if (interested.preempters.empty() || candidates.empty()) return candidates;
  if (pod.answers == nullptr || !pod.answers->candidates) {
    AskExtenders ask;
    ask.topic = ExtenderTopic::kCandidates;
    ask.question.extenders = std::move(interested.preempters);
    for (const Candidate& candidate : candidates) {
      ask.question.candidates.push_back({view.cache.nodeAt(candidate.node).name,
                                         candidate.victims.pods,
                                         static_cast<std::int64_t>(candidate.victims.violations)});
    }
    return endWith(std::move(ask));
  }
  const ExtenderAnswer& answer = *pod.answers->candidates;
  if (!answer.error.empty()) return endWith(Failed{answer.error});
  std::set<NodeIndex> now;
  for (const Candidate& candidate : candidates) now.insert(candidate.node);
  std::vector<Candidate> allowed;
  for (const ExtenderAnswer::Victims& named : answer.candidates) {
    const NodeIndex node = view.cache.state().findNode(named.node);
    Step<std::optional<Candidate>> candidate =
        candidateFrom(view, pod.pod, named, now.contains(node));
    if (!candidate) return endWith(std::move(candidate.error()));
    if (*candidate) allowed.push_back(*std::move(*candidate));
  }
  return allowed;
}

}  // namespace stowage::scheduling
