#include "statefulgroup/plan/spread.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>

#include "statefulgroup/plan/roles.h"
#include "statefulgroup/quorum.h"
#include "statefulgroup/slots.h"

namespace stowage::statefulgroup {

using kubeapi::group::FailureDomain;
using kubeapi::group::QuorumSafe;
using kubeapi::group::Spec;

namespace {

// Returns how many members of a shard one domain may hold, or nullopt if there is no limit.
std::optional<int> limitOf(const FailureDomain& domain, const Spec& spec) {
  std::optional<int> limit = domain.max_per_domain;
  const int safe = safeVotersPerDomain(wantedVoters(spec));
  // No placement of one or two voters survives the loss of one.
  if (domain.quorum_safe != QuorumSafe::kOff && safe > 0)
    limit = limit ? std::min(*limit, safe) : safe;
  return limit;
}

SpreadFinding judge(const ShardView& shard, const FailureDomain& domain, int limit) {
  std::map<Symbol, int> counts;
  SpreadFinding finding;
  for (const Member& member : shard.members) {
    if (!member.hasPod() || !member.voter || member.pod->node_name.empty()) continue;
    const Symbol* value = member.node.labels.find(domain.topology_key);
    if (value == nullptr) {
      finding = {SpreadFinding::Kind::kUnknown,
                 fmt::format("node {} has no label {}", member.pod->node_name.view(),
                             domain.topology_key.view())};
      continue;
    }
    if (++counts[*value] > limit)
      return {SpreadFinding::Kind::kSkewed,
              fmt::format("shard {}: more than {} in {} {}", shard.index, limit,
                          domain.topology_key.view(), value->view())};
  }
  return finding;
}

}  // namespace

SpreadFinding judgeSpread(const std::vector<ShardView>& shards, const Spec& spec,
                          const std::map<Symbol, int>& domains) {
  SpreadFinding worst;
  for (const FailureDomain& domain : spec.topology.failure_domains) {
    const auto limit = limitOf(domain, spec);
    if (!limit) continue;
    const int needed = (wantedVoters(spec) + *limit - 1) / *limit;
    const auto there = domains.find(domain.topology_key);
    // Without any domain, the check of the pods reports nodes without labels.
    if (there != domains.end() && there->second > 0 && there->second < needed)
      return {SpreadFinding::Kind::kTooFew,
              fmt::format("{} voters with at most {} in each {} need {} of them, and the nodes "
                          "have {}",
                          wantedVoters(spec), *limit, domain.topology_key.view(), needed,
                          there->second)};
    for (const ShardView& shard : shards) {
      if (!shard.wanted) continue;
      SpreadFinding finding = judge(shard, domain, *limit);
      if (finding.kind == SpreadFinding::Kind::kSkewed) return finding;
      if (finding.kind == SpreadFinding::Kind::kUnknown) worst = std::move(finding);
    }
  }
  return worst;
}

std::string findLeaderConcentration(const std::vector<ShardView>& shards,
                                    const kubeapi::StatefulGroup& group,
                                    const std::map<Symbol, int>& domains) {
  std::map<Symbol, int> leaders;
  for (const ShardView& shard : shards) {
    const Member* leader = shard.wanted ? leaderOf(shard, group.spec) : nullptr;
    if (leader != nullptr && !leader->pod->node_name.empty()) ++leaders[leader->pod->node_name];
  }
  const auto fullest =
      std::ranges::max_element(leaders, {}, [](const auto& entry) { return entry.second; });
  if (fullest == leaders.end() || group.spec.topology.failure_domains.empty()) return {};
  const auto& [node, count] = *fullest;
  if (count < 2 || 2 * count <= group.spec.shards) return {};
  const std::string finding = fmt::format("node {} has the leaders of {} of {} shards", node.view(),
                                          count, group.spec.shards);
  const Member* movable = nullptr;
  for (const ShardView& shard : shards) {
    const Member* leader = shard.wanted ? leaderOf(shard, group.spec) : nullptr;
    if (leader == nullptr || leader->pod->node_name != node) continue;
    movable = leader;
    const Member* candidate = candidateFor(shard, leader->replica);
    if (candidate == nullptr || candidate->node.isDraining() ||
        candidate->other_leaders_on_node + 1 >= count)
      continue;
    const std::string_view successor = candidate->pod->meta.name.view();
    if (group.spec.switchover.mode == kubeapi::group::HookMode::kNone)
      return fmt::format("{}; make {} the leader of its shard", finding, successor);
    return fmt::format("{}; to move one: kubectl stowage switchover {} --to {} -n {}", finding,
                       group.meta.name.view(), successor, group.meta.ns.view());
  }
  const auto nodes = domains.find(Symbol("kubernetes.io/hostname"));
  if (movable == nullptr || nodes == domains.end() ||
      nodes->second * (count - 1) < group.spec.shards)
    return {};
  return fmt::format("{}; to reschedule one: kubectl stowage replace {} -n {}", finding,
                     movable->pod->meta.name.view(), group.meta.ns.view());
}

}  // namespace stowage::statefulgroup
