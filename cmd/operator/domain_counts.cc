#include "cmd/operator/domain_counts.h"

#include <unordered_set>

namespace stowage::operator_cmd {

namespace {

constexpr base::Duration kCountLifetime = std::chrono::seconds(10);
// Users choose the topology keys, so the cache needs a limit.
constexpr std::size_t kMaxKeys = 256;

}  // namespace

int DomainCounts::count(const base::Symbol& topology_key, const std::function<Nodes()>& nodes) {
  const base::SteadyTime now = clock_.now();
  std::uint64_t change = 0;
  {
    const base::MutexLock lock(mutex_);
    if (known_.size() >= kMaxKeys && known_.count(topology_key) == 0) known_.clear();
    const Known& known = known_[topology_key];
    change = known.change;
    if (known.counted == change && now - known.at < kCountLifetime) return known.domains;
  }
  std::unordered_set<base::Symbol> values;
  for (const auto& node : nodes()) {
    if (const base::Symbol* value = node->meta.labels.find(topology_key)) values.insert(*value);
  }
  const int domains = static_cast<int>(values.size());
  const base::MutexLock lock(mutex_);
  if (const auto known = known_.find(topology_key); known != known_.end()) {
    known->second.domains = domains;
    known->second.at = now;
    known->second.counted = change;  // If a node changed meanwhile, the next call recounts.
  }
  return domains;
}

std::vector<base::Symbol> DomainCounts::changed(const kubeapi::Node* before,
                                                const kubeapi::Node* after) {
  const auto domain = [](const kubeapi::Node* node, const base::Symbol& key) {
    const base::Symbol* value = node == nullptr ? nullptr : node->meta.labels.find(key);
    return value == nullptr ? base::Symbol() : *value;
  };
  std::vector<base::Symbol> keys;
  // Return early in the common case: kubelets update their nodes frequently, but rarely change
  // labels.
  if (before != nullptr && after != nullptr && before->meta.labels == after->meta.labels)
    return keys;
  const base::MutexLock lock(mutex_);
  for (auto& [key, known] : known_) {
    if (domain(before, key) == domain(after, key)) continue;
    ++known.change;
    keys.push_back(key);
  }
  return keys;
}

}  // namespace stowage::operator_cmd
