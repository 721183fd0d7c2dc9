// Counts what a run covered: how often each plugin rejected a node or gave nodes different scores,
// and which documented deviations occurred. Several runs can be added up. Not thread safe.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <nlohmann/json.hpp>
#include <string>

#include "conformance/scheduler/comparison.h"

namespace stowage::conformance {

class Statistics {
 public:
  void countCase(const nlohmann::json& answers);
  void countMasked(const Mask& mask, std::uint64_t pods);
  // Adds to the number of compared verdicts. There is one for each pair of pod and node.
  void countVerdicts(std::uint64_t number) { verdicts_ += number; }
  void countDifferences(std::uint64_t pods) { differences_ += pods; }
  // Lists the plugin in the table even if it never rejects a node.
  void expectRejections(const std::string& plugin) { rejected_in_.try_emplace(plugin); }

  // Returns all counts, in the format that add() accepts to combine several runs.
  [[nodiscard]] nlohmann::json counts() const;
  void add(const nlohmann::json& counts);

  [[nodiscard]] std::uint64_t cases() const { return cases_; }
  // Returns how often the plugin rejected a node, in cases per thousand.
  [[nodiscard]] std::uint64_t rejectedPerMille(const std::string& plugin) const;
  // Returns how often preemption had the outcome `what`, in cases per thousand. statistics.cc lists
  // the outcomes.
  [[nodiscard]] std::uint64_t preemptionPerMille(const std::string& what) const;
  [[nodiscard]] std::string table(std::chrono::duration<double> elapsed) const;

 private:
  std::uint64_t cases_ = 0;
  std::uint64_t verdicts_ = 0;
  std::uint64_t feasible_ = 0;
  std::map<std::string, std::uint64_t> rejected_in_;    // plugin -> cases
  std::map<std::string, std::uint64_t> scored_in_;      // plugin -> cases
  std::map<std::string, std::uint64_t> preemption_in_;  // outcome -> cases
  std::map<std::string, std::uint64_t> masked_;         // deviation -> pods
  std::uint64_t pods_ = 0;
  std::uint64_t differences_ = 0;  // The number of pods for which the schedulers disagree.
};

}  // namespace stowage::conformance
