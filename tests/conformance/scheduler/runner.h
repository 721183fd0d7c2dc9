// Runs generated cases through kube-scheduler (the oracle) and Stowage, and compares the answers.
// For each kind of difference, it shrinks one case to a small example. Not thread safe.
#pragma once

#include <cstdint>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "conformance/scheduler/comparison.h"
#include "conformance/scheduler/generator.h"
#include "conformance/scheduler/oracle_process.h"
#include "conformance/scheduler/statistics.h"

namespace stowage::conformance {

class Runner {
 public:
  // Builds the oracle on first use.
  Runner();

  // One kind of difference between the two schedulers.
  struct Finding {
    std::uint64_t pods = 0;   // The number of pods with this difference.
    std::uint64_t index = 0;  // The index of a case that shows it.
    Difference difference;
    nlohmann::json smallest;  // That case, shrunk as far as possible.
  };
  // Generates and compares the cases with the indices [first, first + number) for this seed.
  // Returns the most frequent differences first.
  std::vector<Finding> run(std::uint64_t seed, std::uint64_t first, std::uint64_t number,
                           const GeneratorOptions& options);
  // Compares one generated or stored case. Returns at most one difference for each pod.
  std::vector<Difference> compareOne(const nlohmann::json& question, std::uint64_t history);

  [[nodiscard]] const kubeapi::SchedulerFeatures& features() const { return features_; }

  [[nodiscard]] const Statistics& statistics() const { return statistics_; }

 private:
  std::vector<Difference> compareAll(const nlohmann::json& question, const nlohmann::json& ours,
                                     const nlohmann::json& upstream);
  void count(const nlohmann::json& question, const nlohmann::json& answers);
  void add(std::vector<Finding>& findings, std::uint64_t index, const nlohmann::json& question,
           std::vector<Difference> differences);
  void makeSmall(Finding& finding);

  kubeapi::SchedulerFeatures features_;  // The features of the oracle's Kubernetes version.
  OracleProcess oracle_;
  Statistics statistics_;
};

}  // namespace stowage::conformance
