#include "cmd/kubectl-stowage/simulate/utilization_section.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "cmd/kubectl-stowage/simulate/amount_text.h"

namespace stowage::kubectl {
namespace {

std::string limitOfPool(const planning::PoolUtilization& row) {
  using enum planning::Cause;
  if (!row.limiting_cause)
    return row.limiting_resource == "pods" ? "the pod limit" : row.limiting_resource;
  switch (*row.limiting_cause) {
    case kOnlyReplica:
      return "single replicas";
    case kCritical:
      return "critical pods";
    case kOtherController:
      return "Jobs or operators";
    case kNoController:
      return "unmanaged pods";
    case kNotReady:
      return "unready pods";
    case kOptOut:
    case kNodeOptOut:
      return "opt-out annotations";
    case kNotSimulated:
      return "immovable pods";
    case kLocalData:
      return "local data";
    case kNoRoom:
      return "scheduling constraints";
    case kReplicasTogether:
      return "spreading over nodes";
    case kZones:
      return "spreading over zones";
    case kHeadroom:
      return "spare capacity";
    default:
      return causeText(*row.limiting_cause).summary;
  }
}

std::string usageCaption(const Answer& answer) {
  const planning::Utilization& all = answer.advice.utilization;
  if (all.measured_pods == 0) {
    const std::string& why = answer.invocation.no_usage;
    return fmt::format("Only requests were counted, not usage: {}.",
                       why.empty() ? "no pod was measured" : why);
  }
  return fmt::format(
      "Requested / used. The usage is one sample{}, so peaks may be higher.",
      all.measured_pods < all.pods ? fmt::format(" of {} pods", all.measured_pods) : "");
}

std::string coresAndMemoryText(const snapshot::PodUsage& amounts) {
  return fmt::format("{} CPU and {} GiB",
                     roundedAmount(static_cast<double>(amounts.milli_cpu) / 1000),
                     roundedAmount(static_cast<double>(amounts.memory) / (1 << 30)));
}

void addOversizedRequests(const Answer& answer, bool brief, std::vector<std::string>& lines) {
  const planning::Utilization& utilization = answer.advice.utilization;
  std::vector<std::string> names;
  for (const planning::WorkloadUsage& each : utilization.over_requested)
    names.push_back(each.workload);
  if (brief && !names.empty()) names.resize(1);
  if (hasOversizedRequests(answer))
    lines.push_back(fmt::format(
        "Unused requests account for {}, led by {}. This is an upper bound: "
        "measure with the Vertical Pod Autoscaler.",
        Bill(answer).moneyAndShare(utilization.unused_requests), fmt::join(names, ", ")));
  if (brief) return;
  for (const planning::WorkloadUsage& each : utilization.over_requested)
    lines.push_back(fmt::format("{} requests {}, and uses {}.", each.workload,
                                coresAndMemoryText(each.requested), coresAndMemoryText(each.used)));
}

}  // namespace

bool hasOversizedRequests(const Answer& answer) {
  constexpr double kMinShare = 0.05;
  const planning::Utilization& utilization = answer.advice.utilization;
  return !utilization.over_requested.empty() &&
         utilization.unused_requests.shareOf(savingOf(answer)->workers) >= kMinShare;
}

Section utilizationSection(const Answer& answer, std::size_t max_pools, bool brief) {
  const std::vector<planning::PoolUtilization>& pools = answer.advice.utilization.pools;
  if (pools.empty()) return {};
  Section section{"Requests and usage",
                  {usageCaption(answer)},
                  {"Pool", "Nodes", "CPU", "Memory", "Limited by"}};
  // Never omit just one pool, because the line that says so would take as much space as its row.
  const std::size_t shown = pools.size() - 1 <= max_pools ? pools.size() : max_pools;
  for (const planning::PoolUtilization& row : std::span(pools).first(shown)) {
    const auto shares = [&](double planning::ResourceShares::* resource) {
      return shareText(row.requested.*resource) +
             (row.used ? " / " + shareText((*row.used).*resource) : "");
    };
    const planning::Pool& pool = row.pool;
    const bool is_mixed =
        std::ranges::count(pools, pool.name, [](const auto& each) { return each.pool.name; }) > 1;
    section.rows.push_back(
        {pool.name.empty() ? pool.type : pool.name + (is_mixed ? " " + pool.type : ""),
         std::to_string(pool.all.nodes), shares(&planning::ResourceShares::cpu),
         shares(&planning::ResourceShares::memory), limitOfPool(row)});
  }
  if (shown < pools.size())
    section.closing_lines.push_back(fmt::format("... and {} more pools", pools.size() - shown));
  addOversizedRequests(answer, brief, section.closing_lines);
  section.chart = Section::Chart::kUtilization;
  return section;
}

}  // namespace stowage::kubectl
