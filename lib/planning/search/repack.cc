#include "planning/search/repack.h"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

namespace stowage::planning {
namespace {

constexpr std::size_t kMaxEjections = 300;
constexpr std::size_t kNodesPerEjection = 100;
constexpr std::size_t kTriesPerEjection = 4;

class Repacker {
 public:
  Repacker(Layout& layout, DrainSimulator& simulator, const PlanConstraints& constraints,
           TargetChoice targets)
      : layout_(layout),
        simulator_(simulator),
        constraints_(constraints),
        targets_(targets),
        failures_(layout.pods().size()) {}

  void run() {
    std::vector<PodId> pods;
    for (const Layout::Node& node : layout_.nodes()) {
      if (node.is_closed) pods.insert(pods.end(), node.pods.begin(), node.pods.end());
    }
    for (const PodId pod : layout_.largestFirst(pods)) {
      if (!simulator_.tryMove(pod, targets_)) wait(pod);
    }
    const std::size_t most = std::min(kMaxEjections, 2 * pods.size());
    if (waiting_.size() > most / 2) return;
    for (std::size_t ejections = 0; ejections < most && !waiting_.empty();) {
      const PodId pod = waiting_.extract(waiting_.begin()).value().second;
      if (simulator_.tryMove(pod, targets_)) continue;
      ++ejections;
      ++failures_[pod];
      if (!eject(pod)) return;
    }
  }

 private:
  struct Ejection {
    double weight = 0;
    NodeId node = kNoNode;
    std::vector<PodId> pods = {};
  };

  void wait(PodId pod) { waiting_.emplace(-layout_.pods()[pod].size, pod); }

  // Pods that have failed often are left alone, which ends cycles.
  [[nodiscard]] double weightOf(PodId pod) const {
    constexpr double kOfAnyPod = 1e-3;
    return (kOfAnyPod + layout_.pods()[pod].size) * (1 + failures_[pod]);
  }

  // Ejects the pods of lowest weightOf() until `pod` fits, and then puts back those that still fit.
  [[nodiscard]] std::optional<Ejection> ejectionFrom(NodeId node, const Layout::Pod& pod) const {
    const std::span<const std::int64_t> free = layout_.room().freeOn(node);
    std::vector<std::int64_t> room(free.begin(), free.end());
    const auto fits_with = [&](PodId other, std::int64_t sign) {
      const std::vector<std::int64_t>& amounts = layout_.pods()[other].amounts;
      for (std::size_t r = 0; r < room.size(); ++r) room[r] += sign * amounts[r];
      return std::ranges::equal(pod.amounts, room, std::less_equal());
    };
    std::vector<std::pair<double, PodId>> movers;
    for (const PodId other : layout_.nodes()[node].pods) {
      if (layout_.pods()[other].home != node) movers.emplace_back(weightOf(other), other);
    }
    std::ranges::sort(movers);
    auto last = movers.begin();
    while (last != movers.end() && !fits_with(last->second, 1)) ++last;
    if (last == movers.end()) return std::nullopt;
    Ejection ejection{last->first, node, {last->second}};
    while (last != movers.begin()) {
      --last;
      if (fits_with(last->second, -1)) continue;
      fits_with(last->second, 1);
      ejection.weight += last->first;
      ejection.pods.push_back(last->second);
    }
    return ejection;
  }

  std::vector<Ejection> ejectionsFor(PodId pod) {
    std::vector<Ejection> all;
    const std::size_t count = layout_.nodes().size();
    layout_.lift(pod);
    const bool is_placeable = layout_.prepare(pod);
    for (std::size_t i = 0; is_placeable && i < count && all.size() < kNodesPerEjection; ++i) {
      next_ = static_cast<NodeId>((next_ + 1) % count);
      const Layout::Node& node = layout_.nodes()[next_];
      if (node.is_closed || node.pods.size() == node.own_pods ||
          constraints_.closedFor(pod, next_) ||
          layout_.filter(pod, next_) == placement::Fit::kUnresolvable)
        continue;
      if (auto ejection = ejectionFrom(next_, layout_.pods()[pod]))
        all.push_back(std::move(*ejection));
    }
    layout_.drop(pod, layout_.pods()[pod].node);
    layout_.spend(all.size() / 2);
    std::ranges::stable_sort(all, {}, &Ejection::weight);
    all.resize(std::min(all.size(), kTriesPerEjection));
    return all;
  }

  // Returns false if the pod fits on no node even after ejecting others.
  bool eject(PodId pod) {
    for (const Ejection& ejection : ejectionsFor(pod)) {
      for (const PodId each : ejection.pods) layout_.moveBack(each, layout_.pods()[each].home);
      const bool fits = simulator_.tryMove(pod, targets_);
      for (const PodId each : ejection.pods)
        fits ? wait(each) : layout_.moveBack(each, ejection.node);
      if (fits) return true;
    }
    return false;
  }

  Layout& layout_;
  DrainSimulator& simulator_;
  const PlanConstraints& constraints_;
  const TargetChoice targets_;
  std::vector<int> failures_;                   // by pod
  std::set<std::pair<double, PodId>> waiting_;  // the largest first
  NodeId next_ = 0;
};

}  // namespace

void repack(Layout& layout, DrainSimulator& simulator, const PlanConstraints& constraints,
            TargetChoice targets) {
  Repacker(layout, simulator, constraints, targets).run();
}

}  // namespace stowage::planning
