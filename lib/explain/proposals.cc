#include "explain/proposals.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "explain/gap.h"
#include "explain/sandbox.h"
#include "explain/words.h"

namespace stowage::explain {
namespace {

using scheduling::NodeFinding;
using scheduling::PodInspection;

constexpr std::size_t kRounds = 8;    // obstacles of one node, one behind the other
constexpr std::size_t kTargets = 8;   // nodes that are tried
constexpr std::size_t kAlike = 3;     // of them, with the same reasons
constexpr std::size_t kShown = 4;     // proposals
constexpr std::size_t kNewNodes = 6;  // kinds of nodes that are tried

struct Way {
  Remedies remedies;
  NodeFacts target;
  Symbol chosen;  // the node that then takes the pod
  double cost = 0;
};

double costOf(const Remedies& remedies) {
  double cost = 0;
  for (const Remedy& remedy : remedies) cost += remedy.cost;
  return cost;
}

// What keeps the pod off the node; empty `plugin` and `reasons`: nothing.
NodeFinding obstacleAt(const PodInspection& found, const Symbol& node) {
  if (found.pre_filter)
    return {
        {}, placement::Fit::kUnresolvable, found.pre_filter->plugin, {found.pre_filter->message}};
  const auto at = std::find_if(found.nodes.begin(), found.nodes.end(),
                               [&](const NodeFinding& each) { return each.node == node; });
  return at == found.nodes.end() ? NodeFinding{} : *at;
}

bool differ(const NodeFinding& a, const NodeFinding& b) {
  return a.fit != b.fit || a.plugin != b.plugin || a.reasons != b.reasons;
}

class Search {
 public:
  Search(simulation::VirtualCluster& cluster, const ClusterFacts& facts, kubeapi::PodPtr pod)
      : cluster_(cluster), facts_(facts), pod_(std::move(pod)) {}

  // Remedies until the scheduler takes a node; those of `preferred` first. nullopt: no way there.
  std::optional<Way> towards(const NodeFacts& target, const Remedies& first,
                             std::optional<Subject> preferred) {
    Sandbox box(cluster_, pod_, target);
    Remedies done = first;
    for (const Remedy& remedy : first) box.apply(remedy);
    PodInspection now = box.inspect();
    const bool is_new = !first.empty();
    for (std::size_t round = 0; now.chosen.empty(); ++round) {
      if (round == kRounds || !now.refusal.empty() || !step(box, now, is_new, preferred, done))
        return std::nullopt;
    }
    return Way{done, target, now.chosen, costOf(done)};
  }

  // Without the remedies that turn out not to be needed. The last one is: the scheduler took no
  // node before it.
  Way pruned(Way way) {
    for (std::size_t i = 0; i + 1 < way.remedies.size();) {
      Remedies rest = way.remedies;
      rest.erase(rest.begin() + static_cast<std::ptrdiff_t>(i));
      Sandbox box(cluster_, pod_, way.target);
      for (const Remedy& remedy : rest) box.apply(remedy);
      if (const Symbol chosen = box.inspect().chosen; chosen.empty()) {
        ++i;
      } else {
        way.remedies = std::move(rest);
        way.chosen = chosen;
      }
    }
    way.cost = costOf(way.remedies);
    return way;
  }

  // What the scheduler says of the pod on the new node.
  std::string whyNotOn(const NewNode& made) {
    Sandbox box(cluster_, pod_, made.facts);
    box.apply(made.remedy);
    const NodeFinding finding = obstacleAt(box.inspect(), made.facts.node->meta.name);
    return fmt::format("a new node {} would not take it either: {}", made.kind,
                       fmt::join(finding.reasons, ", "));
  }

  Proposal proposalOf(const Way& way) {
    Proposal proposal;
    Sandbox box(cluster_, pod_, way.target);
    for (const Remedy& remedy : way.remedies) {
      box.apply(remedy);
      proposal.steps.push_back(remedy.step);
    }
    proposal.node = way.chosen;
    proposal.changes = box.changes();
    return proposal;
  }

 private:
  // Removes one obstacle, and leaves in `now` what the scheduler then says.
  bool step(Sandbox& box, PodInspection& now, bool is_new, std::optional<Subject> preferred,
            Remedies& done) {
    const NodeFinding finding = obstacleAt(now, box.target().node->meta.name);
    std::vector<Remedies> choices = now.pre_filter
                                        ? beforeNodes(box, finding)
                                        : remediesFor({facts_, box.pod(), box.target(), finding});
    // Nobody can change a node that does not exist yet.
    const auto ofNode = [](const Remedy& each) { return each.step.subject == Subject::kNode; };
    if (is_new)
      std::erase_if(choices, [&](const Remedies& all) {
        return std::any_of(all.begin(), all.end(), ofNode);
      });
    std::stable_sort(choices.begin(), choices.end(), [&](const Remedies& a, const Remedies& b) {
      const auto foreign = [&](const Remedies& all) {
        return preferred && std::any_of(all.begin(), all.end(), [&](const Remedy& each) {
                 return each.step.subject != *preferred;
               });
      };
      return std::pair(foreign(a), costOf(a)) < std::pair(foreign(b), costOf(b));
    });
    for (const Remedies& choice : choices) {
      for (const Remedy& remedy : choice) box.apply(remedy);
      PodInspection next = box.inspect();
      if (!next.chosen.empty() || differ(obstacleAt(next, box.target().node->meta.name), finding)) {
        now = std::move(next);
        done.insert(done.end(), choice.begin(), choice.end());
        return true;
      }
      box.undo(choice.size());
    }
    return false;
  }

  std::vector<Remedies> beforeNodes(const Sandbox& box, const NodeFinding& finding) {
    if (finding.plugin == "NodeAffinity")
      return remediesFor({facts_, box.pod(), box.target(), finding});
    return provideClaims(facts_, box.pod());
  }

  simulation::VirtualCluster& cluster_;
  const ClusterFacts& facts_;
  const kubeapi::PodPtr pod_;
};

struct Target {
  const NodeFacts* node = nullptr;
  double distance = 0;
  bool node_can_change = false;  // for the better
  std::size_t group = 0;         // of nodes that reject the pod for the same reasons
};

void sortByDistance(std::vector<Target>& targets) {
  std::stable_sort(targets.begin(), targets.end(),
                   [](const Target& a, const Target& b) { return a.distance < b.distance; });
}

// Filters behind those whose rules a Gap knows.
bool isBeyondGap(std::string_view plugin) {
  return plugin == "VolumeBinding" || plugin == "VolumeRestrictions" || plugin == "VolumeZone" ||
         plugin == "NodeVolumeLimits" || plugin == "PodTopologySpread" ||
         plugin == "InterPodAffinity" || plugin == "NodeDeclaredFeatures" || plugin == "NodePorts";
}

// The nodes that are nearest to taking the pod, not all for the same reason.
std::vector<Target> nearestNodes(const ClusterFacts& facts, const PodNeeds& needs,
                                 const PodInspection& now) {
  std::unordered_map<Symbol, const NodeFinding*> findings;
  for (const NodeFinding& finding : now.nodes) findings.emplace(finding.node, &finding);
  std::vector<Target> all;
  for (const NodeFacts& node : facts.nodes()) {
    const Gap gap = gapOf(needs, node);
    if (gap.hopeless) continue;
    double distance = gap.size;
    const auto finding = findings.find(node.node->meta.name);
    if (finding != findings.end() && isBeyondGap(finding->second->plugin)) distance += 4;
    all.push_back({&node, distance, isAboutNode(gap)});
  }
  sortByDistance(all);
  std::map<std::pair<std::string, std::vector<std::string>>, std::size_t> groups;
  std::vector<std::size_t> sizes;
  std::vector<Target> chosen;
  for (Target& target : all) {
    if (chosen.size() == kTargets) break;
    const auto finding = findings.find(target.node->node->meta.name);
    if (finding == findings.end()) continue;
    target.group =
        groups.try_emplace({finding->second->plugin, finding->second->reasons}, groups.size())
            .first->second;
    sizes.resize(groups.size());
    if (++sizes[target.group] <= kAlike) chosen.push_back(target);
  }
  return chosen;
}

// One example of each kind, the nearest and of them the smallest first.
std::vector<Target> kindsOfNodes(const ClusterFacts& facts, const PodNeeds& needs) {
  static const Symbol cpu("cpu");
  static const Symbol zone("topology.kubernetes.io/zone");
  std::vector<Target> all;
  for (const NodeFacts& node : facts.nodes()) all.push_back({&node, gapOfEmpty(needs, node).size});
  std::stable_sort(all.begin(), all.end(), [](const Target& a, const Target& b) {
    return std::pair(a.distance, a.node->allocatableOf(cpu)) <
           std::pair(b.distance, b.node->allocatableOf(cpu));
  });
  std::set<std::pair<std::string, std::int64_t>> seen;
  std::vector<Target> kinds;
  for (const Target& target : all) {
    if (kinds.size() == kNewNodes) break;
    const Symbol* in = target.node->node->meta.labels.find(zone);
    if (seen.emplace(in == nullptr ? "" : in->str(), target.node->allocatableOf(cpu)).second)
      kinds.push_back(target);
  }
  return kinds;
}

// The cheapest way of each kind: what is changed, and which plugins made it necessary.
class Best {
 public:
  void offer(Way way) {
    Kind kind;
    for (const Remedy& remedy : way.remedies) kind.emplace(remedy.step.subject, remedy.plugin);
    const auto found = ways_.find(kind);
    if (found == ways_.end()) {
      ways_.emplace(std::move(kind), std::move(way));
    } else if (way.cost < found->second.cost) {
      found->second = std::move(way);
    }
  }
  // Those that do not include another one, cheapest first.
  std::vector<Way> take() {
    std::vector<Way> all;
    for (auto& [kind, way] : ways_) {
      const bool superfluous = std::any_of(ways_.begin(), ways_.end(), [&](const auto& other) {
        return other.first.size() < kind.size() &&
               std::includes(kind.begin(), kind.end(), other.first.begin(), other.first.end());
      });
      if (!superfluous) all.push_back(way);
    }
    std::stable_sort(all.begin(), all.end(),
                     [](const Way& a, const Way& b) { return a.cost < b.cost; });
    if (all.size() > kShown) all.resize(kShown);
    return all;
  }

 private:
  using Kind = std::set<std::pair<Subject, std::string_view>>;
  std::map<Kind, Way> ways_;
};

}  // namespace

Advice findProposals(simulation::VirtualCluster& cluster, const ClusterFacts& facts,
                     const kubeapi::PodPtr& pod, const PodInspection& now) {
  Advice advice;
  if (!now.refusal.empty()) return advice;
  const PodNeeds needs(facts, *pod);
  Search search(cluster, facts, pod);
  Best best;
  std::set<std::pair<std::size_t, Subject>> solved;
  for (const Target& target : nearestNodes(facts, needs, now)) {
    for (const Subject preferred : {Subject::kPod, Subject::kNode}) {
      if (preferred == Subject::kNode && !target.node_can_change) continue;
      // The nearest node of a group stands for the others.
      if (solved.contains({target.group, preferred})) continue;
      auto way = search.towards(*target.node, {}, preferred);
      if (!way) continue;
      solved.emplace(target.group, preferred);
      best.offer(search.pruned(std::move(*way)));
    }
  }
  for (const Target& kind : kindsOfNodes(facts, needs)) {
    const NewNode made = nodeLike(facts, *kind.node, needs);
    auto way = search.towards(made.facts, {made.remedy}, Subject::kPod);
    const bool suffices = way && way->remedies.size() == 1;
    if (way) best.offer(search.pruned(std::move(*way)));
    advice.new_node_helps = suffices && made.is_known_kind;
    if (advice.new_node_helps)
      advice.new_node_text = fmt::format("a new node {} takes it", made.kind);
    if (suffices) break;
    if (advice.new_node_text.empty()) advice.new_node_text = search.whyNotOn(made);
  }
  for (const Way& way : best.take()) advice.proposals.push_back(search.proposalOf(way));
  return advice;
}

}  // namespace stowage::explain
