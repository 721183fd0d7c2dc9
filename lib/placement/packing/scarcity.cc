#include "placement/packing/scarcity.h"

#include <algorithm>
#include <cmath>
#include <map>

#include "placement/packing/fragmentation.h"

namespace stowage::placement {
namespace {

using Amounts = ResourceScale::Amounts;
using Nodes = std::span<const NodeUsage::Node>;

// Each selector is evaluated on every node. Pods with further selectors count as if they accepted
// all nodes.
constexpr std::size_t kMaxSelectors = 32;
constexpr std::size_t kMaxShapes = 256;
// Up to these shares of all nodes, the following count as few: the largest nodes, the nodes of a
// pool, and the nodes on which a pod cannot run.
constexpr double kFewLarge = 0.15;
constexpr double kFewInPool = 0.25;
constexpr double kFewOthers = 0.25;
// This number of large nodes with accelerators counts as few, however small the cluster is.
constexpr double kFewGpuNodes = 8;
// Nodes of one type differ a little in what they reserve.
constexpr double kSameSize = 1.05;

// Caches which nodes each selector accepts.
class Selectors {
 public:
  explicit Selectors(Nodes nodes) : nodes_(nodes) {}
  // Returns a flag for each node, or null if the pod accepts all nodes.
  const std::vector<std::uint8_t>* acceptedBy(const TypicalPod& pod) {
    if (pod.nodes == nullptr) return nullptr;
    if (const auto known = accepted_.find(pod.nodes_key); known != accepted_.end())
      return &known->second;
    if (accepted_.size() == kMaxSelectors) return nullptr;
    std::vector<std::uint8_t>& accepted = accepted_[pod.nodes_key];
    for (NodeIndex node = 0; node < nodes_.size(); ++node)
      accepted.push_back(nodes_[node].present && pod.nodes->accepts(node) ? 1 : 0);
    return &accepted;
  }

 private:
  Nodes nodes_;
  std::map<std::uint64_t, std::vector<std::uint8_t>> accepted_;
};

struct ClassTotals {
  double nodes = 0;
  double free = 0;     // The free capacity of all nodes.
  Amounts smallest{};  // The smallest amount of each resource that a node has.
};

std::array<ClassTotals, kNodeClasses> totalsOf(const ResourceScale& scale, Nodes nodes) {
  std::array<ClassTotals, kNodeClasses> all;
  for (const NodeUsage::Node& node : nodes) {
    if (!node.present) continue;
    ClassTotals& totals = all[node.node_class];
    if (++totals.nodes == 1) totals.smallest = node.allocatable;
    totals.free += node.free_capacity;
    for (std::size_t r = 0; r < scale.resources().size(); ++r)
      totals.smallest[r] = std::min(totals.smallest[r], node.allocatable[r]);
  }
  return all;
}

// A pod cannot count on an empty node with a taint.
bool isAvailable(const NodeUsage::Node& node, NodeClass of) {
  return node.present && node.node_class == of && !node.tainted;
}

// A pod pays for the share of the node that it takes of the resource that runs out first.
double priceOfPod(const NodeUsage::Node& node, const Amounts& pod) {
  double share = 0;
  for (const std::size_t r : {ResourceScale::kCpuAt, ResourceScale::kMemoryAt}) {
    if (node.allocatable[r] > 0) share = std::max(share, pod[r] / node.allocatable[r]);
  }
  return share * node.price;
}

}  // namespace

void Scarcity::renew(const ClusterFacts& facts, Nodes nodes, std::span<const TypicalPod> pods) {
  nodes_.assign(nodes.size(), {});
  findCheapest(nodes);
  addDemand(nodes, pods.first(std::min(pods.size(), kMaxShapes)));
  for (const NodeClass of : {kPlain, kAccelerated}) {
    rankBySize(nodes, of);
    for (const ClusterFacts::PoolLabel& label : facts.poolLabels()) rankByPool(nodes, of, label);
  }
}

// Assumes that each shape will take its present share of the cluster's free capacity, and divides
// that among the nodes on which the shape can run.
void Scarcity::addDemand(Nodes nodes, std::span<const TypicalPod> pods) {
  const std::array<ClassTotals, kNodeClasses> totals = totalsOf(scale_, nodes);
  std::array<double, kNodeClasses> all_asked{};
  for (const TypicalPod& pod : pods) {
    const Amounts requests = scale_.requested(pod.amounts);
    const NodeClass of = scale_.classOf(requests);
    all_asked[of] += pod.share * scale_.capacity(requests, of);
  }
  Selectors selectors(nodes);
  std::vector<NodeIndex> hosts;
  for (std::size_t shape = 0; shape < pods.size(); ++shape) {
    const Amounts requests = scale_.requested(pods[shape].amounts);
    const NodeClass of = scale_.classOf(requests);
    const std::vector<std::uint8_t>* accepted = selectors.acceptedBy(pods[shape]);
    if (accepted == nullptr && scale_.holds(totals[of].smallest, requests)) continue;
    hosts.clear();
    double hosts_free = 0;
    for (NodeIndex n = 0; n < nodes.size(); ++n) {
      if (accepted != nullptr && (*accepted)[n] == 0) {
        if (shape < Fragmentation::kMaxShapes)
          nodes_[n].excluded_shapes |= std::uint64_t{1} << shape;
      } else if (nodes[n].present && nodes[n].node_class == of &&
                 scale_.holds(nodes[n].allocatable, requests)) {
        hosts.push_back(n);
        hosts_free += nodes[n].free_capacity;
      }
    }
    const double asked = pods[shape].share * scale_.capacity(requests, of);
    if (hosts_free <= 0 || asked <= 0) continue;
    // A selector that nearly all nodes match, such as that for Linux, makes none of them scarce.
    const double others = 1 - static_cast<double>(hosts.size()) / totals[of].nodes;
    const double demand =
        std::min(others / kFewOthers, 1.0) * asked / all_asked[of] * totals[of].free / hosts_free;
    const bool is_expensive =
        accepted != nullptr && of == kPlain &&
        std::ranges::none_of(hosts, [&](NodeIndex n) { return isCheap(nodes[n]); });
    for (const NodeIndex n : hosts) {
      nodes_[n].demand += demand;
      if (is_expensive) nodes_[n].expensive_demand += demand;
    }
  }
}

// Without empty nodes, an autoscaler is expected to add nodes like those in use.
void Scarcity::findCheapest(Nodes nodes) {
  cheapest_ = {};
  std::pair<bool, double> lowest(true, HUGE_VAL);
  for (const NodeUsage::Node& node : nodes) {
    if (!isAvailable(node, kPlain)) continue;
    const std::pair rank(node.in_use, priceOfPod(node, scale_.meanPod(kPlain)));
    if (rank.second <= 0 || rank >= lowest) continue;
    lowest = rank;
    cheapest_ = node;
  }
}

// Returns 1 unless the pod costs clearly more here than on the cheapest node.
double Scarcity::relativePrice(const NodeUsage::Node& node, const Amounts& pod) const {
  const double lowest = kSameSize * priceOfPod(cheapest_, pod);
  return lowest > 0 ? std::max(priceOfPod(node, pod) / lowest, 1.0) : 1;
}

bool Scarcity::isCheap(const NodeUsage::Node& node) const {
  return std::ranges::all_of(std::array{ResourceScale::kCpuAt, ResourceScale::kMemoryAt},
                             [&](std::size_t r) {
                               return node.price * cheapest_.allocatable[r] <=
                                      kSameSize * cheapest_.price * node.allocatable[r];
                             });
}

double Scarcity::premium(NodeIndex index, const NodeUsage::Node& node, const Amounts& pod) const {
  constexpr double kMaxPremium = 0.5;     // It keeps the term below the strict rules.
  constexpr double kCertainDemand = 0.1;  // Below this, the pool may never need another node.
  const double demand = at(index).expensive_demand;
  if (demand <= 0 || priceOfPod(node, pod) <= 0) return 0;
  // Even a pod that suits the node takes capacity that mean pods would have used.
  const double ratio =
      std::max(relativePrice(node, pod), relativePrice(node, scale_.meanPod(kPlain)));
  return std::min(demand / kCertainDemand, 1.0) * std::min(std::log2(ratio), kMaxPremium);
}

// Pods that need a whole large node are too rare to be among the typical pods, so the largest empty
// nodes are always used last.
void Scarcity::rankBySize(Nodes nodes, NodeClass of) {
  std::vector<std::pair<double, NodeIndex>> largest_first;
  for (NodeIndex n = 0; n < nodes.size(); ++n) {
    if (isAvailable(nodes[n], of))
      largest_first.emplace_back(scale_.capacity(nodes[n].allocatable, of), n);
  }
  if (largest_first.empty()) return;
  std::ranges::sort(largest_first, std::greater<>());
  const double common = largest_first[largest_first.size() / 3].first;
  const double few = std::max(kFewLarge * static_cast<double>(largest_first.size()),
                              of == kAccelerated ? kFewGpuNodes : 0);
  // Nodes of one size get one value, so that their names do not decide which one is opened.
  double left = 0;  // The number of empty nodes that are at least this large.
  for (auto first = largest_first.begin(); first != largest_first.end() && left < few;) {
    const double size = first->first;
    if (size <= kSameSize * largest_first.back().first) return;
    const std::span alike(first, std::find_if(first, largest_first.end(), [&](const auto& other) {
                            return kSameSize * other.first < size;
                          }));
    first += std::ssize(alike);
    for (const auto& [unused, n] : alike) left += nodes[n].in_use ? 0 : 1;
    for (const auto& [unused, n] : alike) {
      if (nodes[n].in_use) continue;
      nodes_[n].last_of_size = std::max(1 - (left - 1) / few, 0.0);
      nodes_[n].rare_size = size > kSameSize * common || left <= kFewGpuNodes;
    }
  }
}

// Pools that are about equal, such as zones, are not scarce.
void Scarcity::rankByPool(Nodes nodes, NodeClass of, const ClusterFacts::PoolLabel& pool_of) {
  std::array<double, ClusterFacts::kMaxPools> empty{};
  double all = 0;
  for (NodeIndex n = 0; n < nodes.size(); ++n) {
    if (!isAvailable(nodes[n], of)) continue;
    ++all;
    if (!nodes[n].in_use) ++empty[pool_of[n]];
  }
  const double few = std::min(kFewInPool * all, std::ranges::max(empty) / 2);
  if (std::ranges::none_of(empty, [&](double left) { return left > 0 && left < few; })) return;
  for (NodeIndex n = 0; n < nodes.size(); ++n) {
    if (!isAvailable(nodes[n], of) || nodes[n].in_use) continue;
    nodes_[n].last_of_pool = std::max(nodes_[n].last_of_pool, 1 - empty[pool_of[n]] / few);
  }
}

bool Scarcity::strands(const NodeUsage::Node& node, const Amounts& pod) const {
  const std::vector<ResourceScale::Resource>& resources = scale_.resources();
  for (std::size_t scarce = ResourceScale::kPodsAt + 1; scarce < resources.size(); ++scarce) {
    if (!resources[scarce].scarce || pod[scarce] > 0 || node.free[scarce] <= 0) continue;
    const double share = node.free[scarce] / node.allocatable[scarce];
    for (std::size_t r = 0; r <= ResourceScale::kPodsAt; ++r) {
      if (pod[r] > 0 && node.free[r] - pod[r] < share * node.allocatable[r]) return true;
    }
  }
  return false;
}

bool Scarcity::hasScarceResource(const NodeUsage::Node& node) const {
  const std::vector<ResourceScale::Resource>& resources = scale_.resources();
  for (std::size_t r = 0; r < resources.size(); ++r) {
    if (resources[r].scarce && node.allocatable[r] > 0) return true;
  }
  return false;
}

}  // namespace stowage::placement
