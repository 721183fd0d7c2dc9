#include "rebalancing/hot_nodes.h"

#include <fmt/format.h>

#include <utility>

#include "base/text.h"
#include "input/read/object_kinds.h"
#include "kubeapi/json_scan.h"

namespace stowage::rebalancing {
namespace {

// Several samples are needed, because usage spikes while pods start.
constexpr int kSamplesUntilHot = 3;
// A hot node recovers when its usage falls below this share of the threshold.
constexpr double kRecoveryShare = 0.9;
constexpr base::Duration kOldestSample = std::chrono::minutes(5);

// Names a resource whose usage exceeds the given share of its threshold, or returns "".
std::string excessOf(std::string_view usage, const kubeapi::Node& node,
                     const config::HotNodesConfig& config, double share) {
  for (const auto& [name, threshold] :
       {std::pair("cpu", config.cpu_percent), {"memory", config.memory_percent}}) {
    const auto used = kubeapi::Quantity::parse(input::textMember(usage, name));
    const kubeapi::Quantity* all = kubeapi::findResource(node.allocatable, name);
    if (!used || all == nullptr || all->milliValue() <= 0) continue;
    const double percent =
        100 * static_cast<double>(used->milliValue()) / static_cast<double>(all->milliValue());
    if (percent > share * threshold) return fmt::format("{:.0f} % of its {}", percent, name);
  }
  return {};
}

}  // namespace

base::Result<std::vector<HotNodes::NewlyHot>> HotNodes::update(
    std::string_view json, const snapshot::ClusterObjects& objects,
    const config::HotNodesConfig& config, base::WallTime now) {
  auto before = std::exchange(nodes_, {});
  std::vector<NewlyHot> newly_hot;
  bool any_recent = false;
  kubeapi::JsonScan items(input::jsonMember(json, "items"));
  while (items.next()) {
    const std::string_view item = items.value();
    const std::string name = input::textMember(input::jsonMember(item, "metadata"), "name");
    const auto node = objects.find<kubeapi::Node>({}, name);
    const auto time = base::parseTime(input::textMember(item, "timestamp"));
    if (node == nullptr || !time || *time < now - kOldestSample) continue;
    any_recent = true;
    Streak streak = before[node->meta.name];
    const bool was_hot = streak.samples == kSamplesUntilHot;
    std::string excess =
        excessOf(input::jsonMember(item, "usage"), *node, config, was_hot ? kRecoveryShare : 1);
    if (excess.empty()) continue;
    if (!was_hot && *time != streak.last_sample) streak = {*time, streak.samples + 1};
    if (!was_hot && streak.samples == kSamplesUntilHot)
      newly_hot.push_back({node, std::move(excess)});
    nodes_[node->meta.name] = streak;
  }
  if (!any_recent)
    return base::fail(base::Code::kUnavailable, "no node has a sample of the last five minutes");
  return newly_hot;
}

std::vector<base::Symbol> HotNodes::names() const {
  std::vector<base::Symbol> hot;
  for (const auto& [name, streak] : nodes_) {
    if (streak.samples == kSamplesUntilHot) hot.push_back(name);
  }
  return hot;
}

}  // namespace stowage::rebalancing
