#include "dra/allocator.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "dra/allocation.h"
#include "dra/lookahead.h"

namespace stowage::dra {
namespace {

// Limits the devices picked for all claims of a pod, and thus the depth of the recursion.
constexpr std::size_t kMaxPicks = 1024;

// Finds the first allocation in the order of requests, alternatives and devices. The first run is
// greedy. If it has to undo a pick, another run looks ahead for dead ends before each pick. With
// many devices, looking ahead could use up the step budget, so plain backtracking is tried before
// it.
class Search {
 public:
  explicit Search(Problem& problem) : problem_(problem) {}

  // Returns true if devices were picked for all requests.
  base::Result<bool> run() {
    End end = serve(0);
    if (end == End::kGaveUp) {
      // With admin access it matters which claim has a device, so requests cannot swap devices.
      may_swap_ = std::ranges::none_of(problem_.requests, [](const Request& request) {
        return request.alternatives[0].spec->admin_access;
      });
      if (isLookaheadCostly()) end = backtrack();
    }
    if (end == End::kGaveUp) {
      mode_ = Mode::kLookahead;
      end = serve(0);
    }
    if (end == End::kStopped) return base::fail(base::Code::kInvalidArgument, error_);
    return end == End::kFound;
  }

  [[nodiscard]] std::int64_t extraSteps() const { return extra_steps_; }

 private:
  enum class Mode : std::uint8_t { kGreedy, kBacktracking, kLookahead };
  enum class End : std::uint8_t {
    kFound,
    kNothing,
    kTooManyDevices,  // The claim's device limit is exceeded. Only another alternative can help.
    kGaveUp,          // The search must be repeated in the next mode.
    kStopped,         // An error occurred, or the steps ran out.
  };

  [[nodiscard]] bool isLookaheadCostly() const {
    std::size_t picks = 0;
    for (const Request& request : problem_.requests)
      picks += std::min(request.alternatives[0].count, kDevicesOfClaim);
    return picks * problem_.requests.size() * problem_.on_node.devices.size() > kStepsOnNode / 16;
  }

  // If backtracking gives up, its steps are returned to the budget for the lookahead run.
  End backtrack() {
    std::int64_t& steps = problem_.on_node.steps;
    const std::int64_t before = steps;
    mode_ = Mode::kBacktracking;
    backtracks_until_ = before / 4;
    const End end = serve(0);
    if (end == End::kGaveUp && steps >= 0) extra_steps_ = before - std::exchange(steps, before);
    return end;
  }

  // Whether too few candidates share this candidate's matchAttribute value to complete the request.
  bool lacksPartners(const Position& at, const Candidate& candidate) {
    Alternative& alternative = at.alternative;
    if (at.missing < 2 || alternative.constraints.empty() || alternative.unpredictable)
      return false;
    if (alternative.with_value.empty()) {
      alternative.with_value.resize(alternative.constraints.size());
      problem_.on_node.steps -= std::ssize(alternative.candidates);
      for (const Candidate& each : alternative.candidates) {
        for (std::size_t i = 0; i < each.values.size(); ++i) {
          for (const ValueId member : problem_.values.membersOf(each.values[i]))
            ++alternative.with_value[i][member];
        }
      }
    }
    for (std::size_t i = 0; i < candidate.values.size(); ++i) {
      const auto is_rare = [&](ValueId member) {
        return alternative.with_value[i][member] < at.missing;
      };
      if (!problem_.constraints[alternative.constraints[i]].distinct &&
          std::ranges::all_of(problem_.values.membersOf(candidate.values[i]), is_rare))
        return true;
    }
    return false;
  }

  End serve(std::size_t request) {
    if (request == problem_.requests.size()) return End::kFound;
    auto& alternatives = problem_.requests[request].alternatives;
    const auto& picks = problem_.picks;
    const auto of_other_claim = [&](const Pick& pick) {
      return pick.alternative->claim != alternatives[0].claim;
    };
    const std::size_t picked =
        std::find_if(picks.rbegin(), picks.rend(), of_other_claim) - picks.rbegin();
    End result = End::kTooManyDevices;
    for (Alternative& each : alternatives) {
      if (picked + each.count > kDevicesOfClaim) continue;
      const End end = each.count == 0 ? End::kNothing
                                      : extend({request, each, each.count, firstWorthTrying(each)});
      if (end == End::kTooManyDevices) continue;
      if (end != End::kNothing) return end;
      result = end;
    }
    return result;
  }

  // Returns the index of the first candidate to try. If the previous request is identical, the two
  // can swap their devices, so every combination in which this request starts with an earlier
  // device has already been tried.
  [[nodiscard]] std::size_t firstWorthTrying(Alternative& alternative) {
    if (!may_swap_ || problem_.picks.empty()) return 0;
    const Alternative& before = *problem_.picks.back().alternative;
    if (before.unpredictable || before.request->first_available ||
        *before.spec != *alternative.spec || before.constraints != alternative.constraints)
      return 0;
    const std::size_t first = problem_.picks[problem_.picks.size() - before.count].candidate;
    return problem_.hasCandidate(alternative, first) ? first : 0;
  }

  End extend(const Position& at) {
    if (at.missing == 0) return serve(at.request + 1);
    std::int64_t& steps = problem_.on_node.steps;
    if (problem_.picks.size() == kMaxPicks) steps = -1;
    const bool is_last = at.missing == 1 && at.request + 1 == problem_.requests.size();
    if (mode_ == Mode::kLookahead && !is_last && isHopeless(problem_, at)) return End::kNothing;

    Alternative& alternative = at.alternative;
    const bool backtracks = mode_ == Mode::kBacktracking;
    // lacksPartners() needs all candidates.
    if (backtracks) problem_.hasCandidate(alternative, std::numeric_limits<std::size_t>::max());
    for (std::size_t i = at.next; steps >= 0 && problem_.hasCandidate(alternative, i); ++i) {
      const NodeDevice& device = *alternative.candidates[i].device;
      const Obstacle obstacle = problem_.obstacle(alternative, alternative.candidates[i]);
      if (obstacle == Obstacle::kFault) return stop(problem_.describeFault(alternative, device));
      if (obstacle == Obstacle::kConstraint && alternative.all)
        return stop(alternative.where() + ": cannot add device " + device.listed->id().text() +
                    " because a claim constraint would not be satisfied");
      if (obstacle == Obstacle::kNone &&
          !(backtracks && lacksPartners(at, alternative.candidates[i]))) {
        problem_.pick(alternative, i);
        const End end = extend({at.request, alternative, at.missing - 1, i + 1});
        if (end == End::kFound) return end;
        problem_.unpick();
        if (end != End::kNothing) return end;
        if (mode_ == Mode::kGreedy || (backtracks && steps < backtracks_until_))
          return End::kGaveUp;
      }
      if (alternative.all) break;
    }
    return steps < 0 ? End::kStopped : End::kNothing;
  }

  End stop(std::string error) {
    error_ = std::move(error);
    return End::kStopped;
  }

  Problem& problem_;
  Mode mode_ = Mode::kGreedy;
  std::int64_t backtracks_until_ = 0;
  std::int64_t extra_steps_ = 0;
  bool may_swap_ = false;
  std::string error_;
};

base::Result<bool> solve(Problem& problem, Search& search,
                         std::span<const ClaimToAllocate> claims) {
  for (const ClaimToAllocate& claim : claims) {
    if (problem.on_node.steps < 0) return false;
    if (std::string error = problem.addClaim(claim); !error.empty())
      return base::fail(base::Code::kInvalidArgument, std::move(error));
  }
  return search.run();
}

}  // namespace

AllocateResult allocate(const Inventory& inventory, const kubeapi::Node& node,
                        std::span<const ClaimToAllocate> claims, const AllocateOptions& options) {
  using enum AllocateResult::Outcome;
  const std::uint64_t learned = inventory.state().selectors.learned;
  NodeDevices on_node(inventory, node, options);
  Problem problem(on_node);
  Search search(problem);
  const auto found = solve(problem, search, claims);
  AllocateResult result;
  result.steps = options.steps - on_node.steps + search.extraSteps();
  result.learned = inventory.state().selectors.learned != learned;
  if (on_node.steps < 0) {
    result.outcome = kOutOfSteps;
  } else if (found && *found) {
    result.outcome = kAllocated;
    if (options.verdict_only) return result;
    for (const auto& claim : claims) result.allocations.push_back(allocationOf(problem, claim));
  } else if (!found || !problem.alpha_error.empty()) {
    result.outcome = kError;
    result.unusable_pool = problem.unusable_pool;
    result.error = found ? problem.alpha_error : found.error().message();
  } else {
    for (const NodePool& pool : on_node.pools)
      if (pool.view->health == PoolView::Health::kInvalid) result.outcome = kInvalidPools;
  }
  return result;
}

}  // namespace stowage::dra
