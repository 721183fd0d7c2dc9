// Reporter: the events and metrics of the rebalancer. Not thread safe. Ownership: the sinks outlive
// it.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>

#include "base/metric_sink.h"
#include "kubeapi/node.h"
#include "rebalancing/plan.h"
#include "scheduling/ports.h"

namespace stowage::rebalancing {

// The reportingController of its events.
inline constexpr const char* kRebalancer = "stowage-rebalancer";

enum class Pause : std::uint8_t { kWindow, kBudget, kEmptyNodes, kNone };

class Reporter {
 public:
  Reporter(scheduling::EventSink& events, base::MetricSink& metrics);

  void planned() { plans_.increment(); }
  void show(const Plan& plan, Pause pause, std::size_t empty_nodes);

  void wouldEmpty(const kubeapi::Node& node, const Plan::Step& step);
  void emptying(const kubeapi::Node& node, const Plan::Step& step);
  void emptied(const kubeapi::Node& node, const Plan::Step& step);
  void notEmptied(const kubeapi::Node& node, const Plan::Step& step);
  void refilled() { nodes_[2]->increment(); }

  static std::string noteOf(const Plan::Move& move);
  void evicted(const Plan::Move& move);
  void moved(const Plan::Move& move, const kubeapi::Pod& replacement);
  void moveFailed() { moves_[2]->increment(); }

 private:
  void onNode(const kubeapi::Node& node, const char* reason, std::string note,
              bool warning = false);
  void onPod(const kubeapi::Pod& pod, const char* reason, std::string note);

  scheduling::EventSink& events_;
  std::array<base::Counter*, 3> moves_{};  // on the target, elsewhere, failed
  std::array<base::Counter*, 3> nodes_{};  // emptied, failed, refilled
  std::array<base::Gauge*, 3> paused_{};   // by Pause
  base::Counter& plans_;
  base::Counter& freed_cost_;
  base::Gauge& planned_nodes_;
  base::Gauge& planned_moves_;
  base::Gauge& planned_cost_;
  base::Gauge& empty_nodes_;
};

}  // namespace stowage::rebalancing
