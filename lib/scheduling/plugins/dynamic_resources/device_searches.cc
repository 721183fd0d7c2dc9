#include "scheduling/plugins/dynamic_resources/device_searches.h"

#include <algorithm>
#include <limits>
#include <utility>

namespace stowage::scheduling {
namespace {

constexpr std::size_t kMaxRecentNeeds = 256;
constexpr std::int64_t kQuickSteps = dra::kStepsOnNode / 100;
constexpr std::int64_t kStepsOfHint = dra::kStepsOnNode / 20;
// If the work budget is unlimited, only searches longer than this count towards `hard_steps`. For
// comparison, a new selector with a regular expression needs about 24,000 steps for the partitions
// of eight GPUs.
constexpr std::int64_t kOrdinarySteps = dra::kStepsOnNode / 5;

bool needsSearch(const DeviceNeeds& needs) {
  return !needs.unallocated.empty() || !needs.extended.empty();
}

DeviceRejection rejectionOf(const dra::AllocateResult& result) {
  using enum dra::AllocateResult::Outcome;
  switch (result.outcome) {
    case kAllocated:
      return DeviceRejection::kNone;
    case kNoDevices:
      return DeviceRejection::kNoDevices;
    case kInvalidPools:
      return DeviceRejection::kInvalidPools;
    case kOutOfSteps:
      return DeviceRejection::kPostponed;
    case kError:
      break;
  }
  return result.unusable_pool ? DeviceRejection::kUnusablePool : DeviceRejection::kError;
}

}  // namespace

DeviceSearches::Verdicts& DeviceSearches::verdictsOf(const Shape& shape) {
  auto& memo = shape.memo<std::weak_ptr<Verdicts>>();
  if (const auto known = memo.lock()) return *known;
  const DeviceNeeds& needs = *shape.spec.devices;
  const std::size_t hash = hashOf(needs);
  auto found = std::ranges::find_if(
      recent_, [&](const auto& each) { return each->hash == hash && each->needs == needs; });
  if (found == recent_.end()) {
    if (recent_.size() == kMaxRecentNeeds) recent_.pop_front();
    found = recent_.insert(recent_.end(),
                           std::make_shared<Verdicts>(Verdicts{needs, hash, ++last_round_}));
  }
  memo = *found;
  return **found;
}

DeviceSearches::Verdicts& DeviceSearches::inThisPeriod(const Shape& shape) {
  Verdicts& all = verdictsOf(shape);
  if (std::exchange(all.period, devices_.steps().period()) == devices_.steps().period()) return all;
  all.hard_steps = 0;
  if (std::exchange(all.postpones, false)) all.round = ++last_round_;
  all.rations = std::exchange(all.owes_turns, false);
  if (!all.rations) ++all.sweep;
  return all;
}

DeviceSearches::Verdict& DeviceSearches::verdictOn(Verdicts& all, const NodeView& node) const {
  all.nodes.resize(node.state.slots());
  Verdict& verdict = all.nodes[node.info.index];
  // Both counters only rise, so their sum changes whenever either one does.
  const std::uint64_t version = node.info.devices_version + devices_.epoch();
  if (verdict.version != version) verdict = {version, verdict.sweep};
  return verdict;
}

bool DeviceSearches::hasStepsForTurn(const Verdicts& all) const {
  const StepBudget& budget = devices_.steps();
  return budget.limited() ? budget.left() > kStepsOfAttempt / 2
                          : all.hard_steps < kStepsOfAttempt / 2;
}

dra::AllocateResult DeviceSearches::allocate(Verdicts& all, const kubeapi::Node& node,
                                             const dra::AllocateOptions& options) {
  dra::AllocateResult result = allocateOn(devices_, all.needs, node, options);
  if (result.steps > kOrdinarySteps) all.hard_steps += result.steps;
  return result;
}

std::uint64_t DeviceSearches::round(const Shape& shape) {
  return needsSearch(*shape.spec.devices) ? inThisPeriod(shape).round : 0;
}

DeviceRejection DeviceSearches::search(const Shape& shape, const NodeView& node) {
  using enum DeviceRejection;
  if (!needsSearch(*shape.spec.devices)) return kNone;
  StepBudget& budget = devices_.steps();
  Verdicts& all = inThisPeriod(shape);
  Verdict& verdict = verdictOn(all, node);
  if (verdict.why != kPostponed) return verdict.why;
  const auto period = static_cast<std::uint32_t>(all.period);
  if (std::exchange(verdict.period, period) != period || budget.repeats()) {
    const bool turn =
        budget.repeats() || (hasStepsForTurn(all) && !(all.rations && verdict.sweep == all.sweep));
    if (turn || (!verdict.searched && budget.left() > 0)) {
      const dra::AllocateResult result = allocate(
          all, node.node, {.steps = turn ? dra::kStepsOnNode : kQuickSteps, .verdict_only = true});
      verdict.why = rejectionOf(result);
      verdict.searched = true;
      if (turn && result.steps > kQuickSteps) verdict.sweep = all.sweep;
      if (turn && verdict.why == kPostponed &&
          (!result.learned || ++verdict.turns == std::numeric_limits<std::uint8_t>::max()))
        verdict.why = kOutOfSteps;
    }
  }
  if (verdict.why != kPostponed) return verdict.why;
  all.postpones = true;
  all.owes_turns |= verdict.sweep != all.sweep;
  budget.postpone();
  return kPostponed;
}

DeviceRejection DeviceSearches::searchForHint(const Shape& shape, const ClusterEvent& event) {
  if (!needsSearch(*shape.spec.devices)) return DeviceRejection::kNone;
  if (event.steps <= 0) return DeviceRejection::kPostponed;
  Verdicts& all = verdictsOf(shape);
  Verdict& verdict = verdictOn(all, *event.node);
  if (verdict.why != DeviceRejection::kPostponed || verdict.searched) return verdict.why;
  const dra::AllocateResult result = allocateOn(devices_, all.needs, event.node->node,
                                                {.steps = kStepsOfHint, .verdict_only = true});
  event.steps -= result.steps;
  verdict.searched = true;
  return verdict.why = rejectionOf(result);
}

bool DeviceSearches::fitsIfUnused(const Shape& shape, const kubeapi::Node& node) {
  Verdicts& all = inThisPeriod(shape);
  const dra::AllocateOptions options{
      .steps = hasStepsForTurn(all) ? dra::kStepsOnNode : kQuickSteps,
      .verdict_only = true,
      .as_if_unused = true};
  return rejectionOf(allocate(all, node, options)) == DeviceRejection::kNone;
}

}  // namespace stowage::scheduling
