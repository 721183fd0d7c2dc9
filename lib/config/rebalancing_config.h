// The fields `rebalancing`, `startFirst` and `hotNodes` of the configuration, which are Stowage's
// own: see docs/guides/rebalancing.md and docs/guides/start-first.md. Value types.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.h"
#include "config/time_window.h"

namespace stowage::config {

class YamlWriter;

enum class RebalancingMode : std::uint8_t { kDisabled, kDryRun, kEnabled };
const char* modeName(RebalancingMode mode);

// The guarantees that a plan may relax: see docs/reference/move-guarantees.md.
struct Relaxed {
  bool zones = false;
  bool headroom = false;
  bool preferences = false;

  // Relaxes the named guarantee, ignoring letter case. Returns false if the name is unknown.
  bool add(std::string_view name);
  friend bool operator==(const Relaxed&, const Relaxed&) = default;
};

struct RebalancingConfig {
  RebalancingMode mode = RebalancingMode::kDisabled;
  base::Duration interval = std::chrono::minutes(10);
  std::vector<TimeWindow> windows;  // empty: at any time
  std::string node_selector;        // for kubeapi::parseLabelSelector()
  std::string removable_nodes;      // likewise; empty: planning::DisruptionRules decide
  std::string spot_nodes;           // likewise; in addition to those with well-known labels
  Relaxed relax;
  int max_unavailable = 5;
  int max_moves_per_hour = 100;
  int max_moves_per_node = 50;
  int max_concurrent_nodes = 1;
  int max_empty_nodes = 5;
  base::Duration min_pod_age = std::chrono::hours(1);
  base::Duration move_timeout = std::chrono::minutes(10);
  // The scheduler name to which the chart's admission policy routes pods. It is empty if there is
  // no such policy.
  std::string routed_to;
  std::vector<std::string> unrouted_namespaces;

  void read(ObjectReader& root, const std::vector<std::string>& scheduler_names);
  void write(YamlWriter& out) const;
  [[nodiscard]] bool inWindow(base::WallTime time) const;
  friend bool operator==(const RebalancingConfig&, const RebalancingConfig&) = default;
};

struct StartFirstConfig {
  bool enabled = false;
  base::Duration drain_timeout = std::chrono::hours(2);
  int max_starting_pods = 5;
  std::optional<base::Duration> hold_timeout = {};  // If unset, it depends on the evictor.

  void read(ObjectReader& root);
  void write(YamlWriter& out) const;
  friend bool operator==(const StartFirstConfig&, const StartFirstConfig&) = default;
};

struct HotNodesConfig {
  bool enabled = false;
  int cpu_percent = 85;  // of allocatable
  int memory_percent = 90;
  base::Duration interval = std::chrono::minutes(1);

  void read(ObjectReader& root);
  void write(YamlWriter& out) const;
  friend bool operator==(const HotNodesConfig&, const HotNodesConfig&) = default;
};

}  // namespace stowage::config
