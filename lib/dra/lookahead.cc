#include "dra/lookahead.h"

#include <algorithm>
#include <limits>
#include <set>
#include <utility>

#include "dra/shares.h"

namespace stowage::dra {
namespace {

// A request needs at least `count` of these candidates, each of which could be picked now.
struct Demand {
  std::size_t count = 0;
  const Alternative* only = nullptr;  // The only viable alternative, or null if there are several.
  std::vector<const Candidate*> candidates = {};
};
using Demands = std::vector<Demand>;

// A bipartite matching of requests to devices, by augmenting paths.
class Matching {
 public:
  Matching(const Demands& demands, std::int64_t& steps) : steps_(steps) {
    std::size_t total = 0;
    for (const Demand& demand : demands) total += demand.count;
    for (const Demand& demand : demands) {
      // Skip demands that can always be met: those with admin access, which can share any device,
      // and those with at least as many candidates as all demands need together.
      if (demand.only != nullptr &&
          (demand.only->spec->admin_access || demand.candidates.size() >= total))
        continue;
      requests_.push_back({demand.count, {}});
      for (const Candidate* candidate : demand.candidates) {
        steps_ -= 2 + std::ssize(candidate->share);
        DeviceVertex& vertex = devices_[candidate->device];
        requests_.back().choices.push_back(&vertex);
        if (vertex.least.empty()) vertex.least = candidate->share;
        for (std::size_t i = 0; i < vertex.least.size(); ++i)
          vertex.least[i].second = std::min(vertex.least[i].second, candidate->share[i].second);
      }
    }
    for (auto& [device, vertex] : devices_)
      if (device->shared) vertex.count = sharesThatFit(*device, vertex.least);
  }

  bool matchesAll() {
    for (RequestVertex& request : requests_) {
      for (std::size_t i = 0; i < request.count; ++i) {
        ++round_;
        if (!augment(request)) return false;
      }
    }
    return true;
  }

 private:
  struct RequestVertex;
  struct DeviceVertex {
    std::size_t count = 1;        // The number of requests that the device can serve.
    kubeapi::ResourceList least;  // For each capacity, the smallest amount that any demand takes.
    std::vector<RequestVertex*> requests;
  };
  struct RequestVertex {
    std::size_t count;
    std::vector<DeviceVertex*> choices;
    std::size_t round = 0;  // The last path search that visited this vertex.
  };

  std::size_t sharesThatFit(const NodeDevice& device, const kubeapi::ResourceList& share) {
    kubeapi::ResourceList consumed = device.consumed();
    std::size_t count = 0;
    for (; count < requests_.size() && steps_ >= 0 && hasRoom(device.spec(), consumed, share);
         ++count) {
      steps_ -= 1 + std::ssize(share);
      changeAmounts(consumed, share, true);
    }
    return count;
  }

  bool augment(RequestVertex& request) {
    request.round = round_;
    for (const bool displace : {false, true}) {
      for (DeviceVertex* vertex : request.choices) {
        if (--steps_ < 0) return false;
        if (std::ranges::count(vertex->requests, &request) > 0) continue;
        if (vertex->requests.size() < vertex->count) {
          vertex->requests.push_back(&request);
          return true;
        }
        if (!displace) continue;
        for (RequestVertex*& other : vertex->requests) {
          if (other->round == round_ || !augment(*other)) continue;
          other = &request;
          return true;
        }
      }
    }
    return false;
  }

  std::int64_t& steps_;
  std::unordered_map<const NodeDevice*, DeviceVertex> devices_;
  std::vector<RequestVertex> requests_;
  std::size_t round_ = 0;
};

// Sums the counters with the same name, such as the multiprocessors of all GPUs, and checks that
// each sum covers the minimum that the demands consume.
bool countersSuffice(const Demands& demands, std::int64_t& steps) {
  struct Balance {
    Quantity left;
    // For the current demand: the smallest amount consumed, the last candidate seen, and the number
    // of candidates that consume the counter.
    const Quantity* least = nullptr;
    const Candidate* last = nullptr;
    std::size_t drawers = 0;
  };
  std::unordered_map<Symbol, Balance> balances;
  std::unordered_map<const Quantity*, Balance*> of_counter;
  for (const Demand& demand : demands) {
    for (const Candidate* candidate : demand.candidates) {
      const NodeDevice& device = *candidate->device;
      if (device.shared || !candidate->consumes) continue;
      steps -= std::ssize(device.listed->draws);
      for (const Draw& draw : device.listed->draws) {
        const Quantity& free = device.pool->counters[draw.counter];
        Balance*& balance = of_counter[&free];
        if (balance == nullptr) {
          balance = &balances[device.pool->view->layout->counter_names[draw.counter]];
          balance->left += free;
        }
        if (balance->drawers == 0 || *draw.amount < *balance->least) balance->least = draw.amount;
        if (std::exchange(balance->last, candidate) != candidate) ++balance->drawers;
      }
    }
    steps -= std::ssize(balances);
    if (steps < 0) return false;
    for (auto& [name, balance] : balances) {
      for (std::size_t i = demand.candidates.size() - balance.drawers; i < demand.count; ++i)
        balance.left -= *balance.least;
      balance.drawers = 0;
    }
  }
  return std::ranges::none_of(balances,
                              [](const auto& each) { return each.second.left.isNegative(); });
}

bool mayBeMet(const Demands& demands, std::int64_t& steps) {
  const auto has_choice = [](const Demand& each) { return each.candidates.size() >= each.count; };
  return steps >= 0 && std::ranges::all_of(demands, has_choice) &&
         Matching(demands, steps).matchesAll() && countersSuffice(demands, steps);
}

// The demands under one constraint, each with the constraint's index in Candidate::values.
using Constrained = std::vector<std::pair<Demand*, std::size_t>>;

// Whether there are enough values for a distinctAttribute constraint. Counting first members is
// sufficient, because disjoint sets have different first members.
bool hasDistinctValues(const Constrained& constrained, AttributeValues& sets) {
  std::set<ValueId> values;
  std::size_t needed = 0;
  for (const auto& [demand, place] : constrained) {
    needed += demand->count;
    for (const Candidate* candidate : demand->candidates)
      values.insert(sets.membersOf(candidate->values[place]).front());
  }
  return values.size() >= needed;
}

// Groups the candidates by attribute value, and keeps only groups that may meet all demands alone.
void keepMatchingValues(const Constrained& constrained, AttributeValues& sets,
                        std::int64_t& steps) {
  Demands blank;
  for (const auto& [demand, place] : constrained) blank.push_back({demand->count, demand->only});
  std::map<ValueId, Demands> of_value;
  for (std::size_t i = 0; i < constrained.size(); ++i) {
    const auto& [demand, place] = constrained[i];
    for (const Candidate* candidate : std::exchange(demand->candidates, {})) {
      for (const ValueId member : sets.membersOf(candidate->values[place]))
        of_value.try_emplace(member, blank).first->second[i].candidates.push_back(candidate);
    }
  }
  for (const auto& [value, demands] : of_value) {
    steps -= std::ssize(demands);
    if (!mayBeMet(demands, steps)) continue;
    for (std::size_t i = 0; i < demands.size(); ++i)
      std::ranges::copy(demands[i].candidates,
                        std::back_inserter(constrained[i].first->candidates));
  }
  if (!sets.hasLists()) return;
  // A candidate with a list can have been kept for several of its values.
  for (const auto& [demand, place] : constrained) {
    std::vector<const Candidate*>& kept = demand->candidates;
    std::ranges::sort(kept);
    kept.erase(std::ranges::unique(kept).begin(), kept.end());
  }
}

// Adds the alternative's available candidates to the demand, if there are enough of them. Returns
// false if counting cannot predict the alternative's outcome.
bool addToDemand(Problem& problem, const Position& at, Demand& demand) {
  problem.hasCandidate(at.alternative, std::numeric_limits<std::size_t>::max());
  if (at.alternative.unpredictable) return false;
  const std::size_t before = demand.candidates.size();
  for (const Candidate& candidate : std::span(at.alternative.candidates).subspan(at.next))
    if (problem.obstacle(at.alternative, candidate) == Obstacle::kNone)
      demand.candidates.push_back(&candidate);
  if (at.missing == 0 || demand.candidates.size() - before < at.missing) {
    demand.candidates.resize(before);
  } else {
    demand.count = before == 0 ? at.missing : std::min(demand.count, at.missing);
    demand.only = before == 0 ? &at.alternative : nullptr;
  }
  return true;
}

}  // namespace

bool isHopeless(Problem& problem, const Position& position) {
  std::int64_t& steps = problem.on_node.steps;
  Demands demands(1);
  if (!addToDemand(problem, position, demands[0])) return false;
  // Add the later requests, up to the first that could fail for a reason other than too few
  // devices.
  for (std::size_t i = position.request + 1; i < problem.requests.size(); ++i) {
    if (demands.back().candidates.empty() || steps < 0) break;
    Request& request = problem.requests[i];
    Demand demand;
    const auto add = [&](Alternative& each) {
      return addToDemand(problem, {i, each, each.count, 0}, demand);
    };
    if (request.may_exceed_limit || !std::ranges::all_of(request.alternatives, add)) break;
    demands.push_back(std::move(demand));
  }
  if (demands.back().candidates.empty()) return true;

  std::map<std::size_t, Constrained> by_constraint;
  for (Demand& demand : demands) {
    if (demand.only == nullptr) continue;
    for (std::size_t place = 0; place < demand.only->constraints.size(); ++place) {
      by_constraint[demand.only->constraints[place]].emplace_back(&demand, place);
      steps -= std::ssize(demand.candidates);
    }
  }
  for (const auto& [index, constrained] : by_constraint) {
    const Constraint& constraint = problem.constraints[index];
    if (steps < 0 || (constraint.distinct && !hasDistinctValues(constrained, problem.values)))
      return true;
    const bool is_open =
        constraint.values.empty() || problem.values.membersOf(constraint.values.back()).size() > 1;
    if (!constraint.distinct && is_open) keepMatchingValues(constrained, problem.values, steps);
  }
  return !mayBeMet(demands, steps);
}

}  // namespace stowage::dra
