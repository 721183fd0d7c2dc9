#include "packing_quality/pinned.h"

#include <fmt/format.h>

#include <string>
#include <utility>
#include <vector>

#include "packing_quality/parallel.h"
#include "scenarios/pinned_pods.h"

namespace stowage::packing_quality {
namespace {

using scenarios::Halving;
using scenarios::Outcome;

constexpr double kPinned = 0.11;

void printHalving(double pinned, bool marked_late, std::uint64_t first_seed, std::uint64_t seeds,
                  std::size_t threads) {
  std::vector<Halving> runs(seeds);
  forEach("halving", seeds, threads, [&](std::size_t i) {
    runs[i] = scenarios::fillAndHalve(
        {.pinned = pinned, .seed = first_seed + i, .marked_late = marked_late});
  });
  const double each = 1 / static_cast<double>(seeds);
  Halving mean;
  for (const Halving& run : runs) {
    mean.full.add(run.full, each);
    mean.pinned_nodes += each * run.pinned_nodes;
    mean.nodes_left += each * run.nodes_left;
    mean.moves += each * run.moves;
  }
  fmt::print("{:5.1f} %  {:16}{:12.1f}{:9.1f}{:14.1f}{:12.1f}{:7.0f}\n", 100 * pinned,
             marked_late ? "once placed" : "from the start", mean.full.nodes, mean.full.waiting,
             mean.pinned_nodes, mean.nodes_left, mean.moves);
}

// Returns the extra cost in per cent.
double printFamily(const scenarios::Family& family, std::uint64_t first_seed, std::uint64_t seeds,
                   std::size_t threads) {
  std::vector<std::pair<Outcome, Outcome>> runs(seeds);
  forEach(std::string(family.name), seeds, threads, [&](std::size_t i) {
    const scheduling::Profile profile = scheduling::defaultProfile(scenarios::kOurScheduler);
    const scenarios::Scenario scenario = scenarios::generate(family, first_seed + i);
    runs[i] = {play(scenario, profile),
               play(withPinnedPods(scenario, kPinned, first_seed + i), profile)};
  });
  Outcome without;
  Outcome with;
  for (const auto& run : runs) {
    without.add(run.first, 1 / static_cast<double>(seeds));
    with.add(run.second, 1 / static_cast<double>(seeds));
  }
  const double extra = 100 * (with.cost / without.cost - 1);
  fmt::print("{:25}{:+7.1f}{:+7.1f} %{:+9.1f}{:+13.1f}\n", family.name, with.nodes - without.nodes,
             extra, with.waiting - without.waiting, with.on_one_node - without.on_one_node);
  return extra;
}

}  // namespace

void printPinned(std::uint64_t first_seed, std::uint64_t seeds, std::size_t threads) {
  fmt::print("\nPinned pods: 200 nodes are filled, half of the pods leave; means of {} seeds\n",
             seeds);
  fmt::print("{:9}{:16}{:>12}{:>9}{:>14}{:>12}{:>7}\n", "pinned", "marked", "nodes filled",
             "waiting", "nodes pinned", "nodes left", "moves");
  printHalving(0, false, first_seed, seeds, threads);
  for (const double pinned : {0.055, kPinned, 0.21}) {
    for (const bool late : {true, false}) printHalving(pinned, late, first_seed, seeds, threads);
  }
  fmt::print("\nOrdinary clusters without moves: what changes if {:.0f} % of the pods are pinned\n",
             100 * kPinned);
  fmt::print("{:25}{:>7}{:>9}{:>9}{:>13}\n", "family", "nodes", "cost", "waiting", "on one node");
  double sum = 0;
  for (const scenarios::Family& family : scenarios::families())
    sum += printFamily(family, first_seed, seeds, threads);
  fmt::print("{:+.1f} % in the mean\n", sum / static_cast<double>(scenarios::families().size()));
}

}  // namespace stowage::packing_quality
