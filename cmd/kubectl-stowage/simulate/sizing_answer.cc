#include "cmd/kubectl-stowage/simulate/sizing_answer.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "cmd/kubectl-stowage/simulate/amount_text.h"
#include "cmd/kubectl-stowage/simulate/risk_text.h"
#include "cmd/kubectl-stowage/simulate/saving_sentences.h"

namespace stowage::kubectl {
namespace {

std::string machineSizeText(const planning::PoolShape& shape) {
  return fmt::format("({:g} CPU, {:g} GiB)", shape.size.cpu, shape.size.memory_gib);
}

std::vector<std::string> replacementSteps(const planning::Recommendation& next) {
  std::vector<std::string> zones;
  for (const auto& [zone, nodes] : next.zones) {
    // Skip numeric zones: on AKS without availability zones, the zone label is a fault domain
    // number.
    if (zone.find_first_not_of("0123456789") != std::string::npos)
      zones.push_back(fmt::format("{} in {}", nodes, zone));
  }
  std::vector<std::string> steps = {
      fmt::format("Use {}{} with the same labels and taints{}{}.", poolShapeText(next.shape),
                  next.shape.instance_type.empty() ? "" : " " + machineSizeText(next.shape),
                  zones.empty() ? "" : ": ", fmt::join(zones, ", "))};
  if (next.is_generic)
    steps.emplace_back("This is a generic shape. Its cost is estimated from its size.");
  steps.push_back(fmt::format(
      "This assumes {} pods{} on each node, and today's disk size and DaemonSets. Check that your "
      "provider allows that, or pods can stay pending.",
      next.max_pods, next.max_volumes ? fmt::format(" and {} volumes", *next.max_volumes) : ""));
  steps.push_back(fmt::format("Add the new nodes before you drain the old ones. That restarts {}.",
                              counted(next.restarted_pods, "pod")));
  return steps;
}

std::vector<std::string> shrinkingSteps(const planning::Recommendation& next) {
  std::vector<std::string> names;
  for (const base::Symbol& node : next.removed_nodes) names.push_back(node.str());
  return {fmt::format("Keep the node type. Drain and remove {}, which restarts {}: {}.",
                      counted(names.size(), "node"), counted(next.restarted_pods, "pod"),
                      fmt::join(names, ", "))};
}

Section recommendationSection(const planning::PoolSizing& pool) {
  const planning::Recommendation& next = *pool.recommended;
  Section section{
      .heading = "Pool " + pool.name,
      .has_title = true,
      .items = next.removed_nodes.empty() ? replacementSteps(next) : shrinkingSteps(next),
      .shows_all_rows = true};
  const auto add = [&](const std::string& line) { section.items.push_back(line); };
  if (next.pending_pods > 0)
    add("The pool also has capacity for " + counted(next.pending_pods, "pending pod") + ".");
  if (next.fits_with_kube_scheduler) {
    add("All pods fit with Stowage, and also with kube-scheduler.");
  } else {
    add(fmt::format(
        "Warning: All pods fit with Stowage, but kube-scheduler can leave some pending. {}",
        next.nodes_with_kube_scheduler
            ? fmt::format("Without Stowage, use {} nodes.", *next.nodes_with_kube_scheduler)
            : "Let Stowage schedule them first."));
  }
  for (const std::string& warning : pool.warnings) add("Warning: " + warning);
  for (const auto hazard : {planning::Hazard::kHostPathData, planning::Hazard::kEmptyDirData}) {
    if (!next.risks.has(hazard)) continue;
    for (const std::string& data : next.risks.lost_data.at(hazard)) add("Warning: " + data + ".");
  }
  if (next.risks.has(planning::Hazard::kTemporaryFiles))
    add("Volumes that look like temporary files are emptied. -o json lists them.");
  return section;
}

std::string sizingHeadline(const planning::RightSizing& sizing, const Answer& answer) {
  if (sizing.pools.empty())
    return answer.advice.has_autopilot_nodes ? kAutopilotHeadline
                                             : "There are no worker nodes to size.";
  planning::Amount saved;
  std::size_t changed = 0;
  planning::Risks risks;
  planning::NodeChange change;
  for (const planning::PoolSizing& pool : sizing.pools) {
    if (!pool.recommended) continue;
    ++changed;
    saved += planning::savingBetween(pool.current, pool.recommended->shape);
    change.overloads |= pool.recommended->change.overloads;
    risks.worst = std::max(risks.worst, pool.recommended->risks.worst);
    for (const auto& [hazard, workloads] : pool.recommended->risks.workloads)
      risks.workloads[hazard].insert(workloads.begin(), workloads.end());
  }
  if (changed == 0) return "No other node size is recommended.";
  return fmt::format("You can save {} by resizing {} of {}{}.", Bill(answer).moneyAndShare(saved),
                     changed, counted(sizing.pools.size(), "node pool"), drawbackOf(risks, change));
}

}  // namespace

std::string poolShapeText(const planning::PoolShape& shape) {
  return fmt::format("{} x {}", shape.nodes,
                     shape.instance_type.empty() ? machineSizeText(shape) : shape.instance_type);
}

std::string resizingText(const planning::PoolSizing& pool) {
  const planning::Recommendation& next = *pool.recommended;
  if (!next.removed_nodes.empty())
    return fmt::format("shrinking pool {} to {}", pool.name, counted(next.shape.nodes, "node"));
  return fmt::format("resizing pool {} to {}", pool.name, poolShapeText(next.shape));
}

std::string podLimitSentences(const planning::PoolSizing& pool, const Answer& answer) {
  const planning::HigherPodLimit& limit = *pool.higher_pod_limit;
  return fmt::format(
      "Pool {} allows only {} pods on a node. New nodes that allow {} (see {}) could save {}.",
      pool.name, limit.today, limit.raised, limit.setting,
      Bill(answer).moneyAndShare(planning::savingBetween(pool.current, limit.shape)));
}

std::vector<UnchangedPools> unchangedPoolsByReason(const planning::RightSizing& sizing) {
  std::vector<UnchangedPools> groups;
  for (const planning::PoolSizing& pool : sizing.pools) {
    if (pool.recommended) continue;
    const auto same = std::ranges::find(groups, pool.reason, &UnchangedPools::reason);
    (same == groups.end() ? groups.emplace_back(UnchangedPools{pool.reason}) : *same)
        .names.push_back(pool.name);
  }
  return groups;
}

std::vector<Section> sizingSections(const planning::RightSizing& sizing, const Answer& answer) {
  const Bill bill(answer);
  Section table{"Node sizes", {}, {"Pool", "Today", "Recommended", "Saving"}};
  Section unchanged{.heading = "Pools that stay as they are", .has_title = true};
  std::vector<Section> sections;
  for (const planning::PoolSizing& pool : sizing.pools) {
    if (pool.higher_pod_limit) table.closing_lines.push_back(podLimitSentences(pool, answer));
    if (!pool.recommended) {
      table.rows.push_back({pool.name, poolShapeText(pool.current), "no change", "-"});
      continue;
    }
    std::string saved = bill.money(planning::savingBetween(pool.current, pool.recommended->shape));
    if (saved.empty()) saved = shareText(pool.savedCost() / pool.current.cost) + " of the pool";
    table.rows.push_back({pool.name,
                          poolShapeText(pool.current),
                          poolShapeText(pool.recommended->shape),
                          {saved, Tint::kGood}});
    sections.push_back(recommendationSection(pool));
  }
  for (const auto& [reason, names] : unchangedPoolsByReason(sizing))
    unchanged.items.push_back(fmt::format("{}: {}.", fmt::join(names, ", "), reason));
  sections.insert(sections.begin(), std::move(table));
  sections.push_back(std::move(unchanged));
  return sections;
}

std::vector<std::string> sizingAssumptions(const planning::RightSizing& sizing) {
  std::vector<std::string> lines = {
      "The sizes are for today's replica counts. Allow for peaks and for growth.",
      sizing.counts_usage
          ? "Each pod counts with the larger of its request and its usage, which is one sample."
          : "Only requests were counted, because no usage was read from metrics-server."};
  if (std::ranges::any_of(sizing.pools, [](const auto& pool) {
        return pool.recommended && pool.recommended->is_generic;
      }))
    lines.emplace_back(
        "To compare real instance types, give --prices a list with the columns vCPUs and memory.");
  return lines;
}

Outline outlineOf(const planning::RightSizing& sizing, const Answer& answer) {
  if (sizing.pools.empty()) return {sizingHeadline(sizing, answer)};
  Outline outline{sizingHeadline(sizing, answer), sizingSections(sizing, answer),
                  sizingAssumptions(sizing)};
  outline.basis.insert(outline.basis.begin(), Bill(answer).totalSentence());
  outline.lead = remarksOnActions(answer);
  if (sizing.saved_cost > 0)
    outline.lead.emplace_back(
        "Nothing was changed. Resize one pool at a time, and after each drain wait until the pods "
        "are ready.");
  if (std::ranges::any_of(sizing.pools, [](const auto& pool) {
        return pool.recommended && !pool.recommended->fits_with_kube_scheduler;
      }))
    outline.lead.emplace_back(
        "This saving needs Stowage's scheduler. kube-scheduler can need more nodes.");
  return outline;
}

}  // namespace stowage::kubectl
