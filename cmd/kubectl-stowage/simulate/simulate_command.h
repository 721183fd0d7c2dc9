// The verb `simulate`. It answers the questions in question.h without changing the cluster.
#pragma once

#include <string>
#include <vector>

#include "cmd/kubectl-stowage/cluster_input.h"
#include "cmd/kubectl-stowage/command.h"
#include "cmd/kubectl-stowage/simulate/manifest_input.h"
#include "cmd/kubectl-stowage/simulate/question.h"

namespace stowage::kubectl {

class SimulateCommand final : public Command {
 public:
  [[nodiscard]] CommandText text() const override;
  void addFlags(CLI::App& app) override;
  std::string validate(const Connection&) override;
  int run(Session& session) override;

 private:
  void addAdviceFlags(CLI::App& app);
  std::string validateAdviceFlags();
  base::Status completeSnapshot(Session& session, snapshot::Snapshot& snapshot);
  void addSizingFlags(CLI::App& app);
  std::string validateSizingFlags();
  std::string validateSavingFlags();
  [[nodiscard]] int printPriceValues(const snapshot::Snapshot& snapshot) const;
  // Returns the exit code.
  [[nodiscard]] int show(const Answer& found, const snapshot::Snapshot& snapshot) const;
  base::Result<Question> question(const snapshot::Snapshot& snapshot, Session& session);

  ClusterInput input_;
  bool compare_ = false;
  bool consolidate_ = false;
  bool right_size_ = false;
  bool drains_all_ = false;
  bool price_template_ = false;
  bool price_values_ = false;
  planning::SizingOptions sizing_;
  ManifestInput manifests_;
  std::vector<std::string> nodes_;
  planning::DrainOptions drain_;
  std::string selector_;
  std::string max_fullness_;
  std::string removable_;
  std::vector<std::string> relaxed_;
  std::vector<std::string> prices_;
  planning::SavingOptions saving_;
  PriceInput price_input_;
  std::vector<std::string> allowed_;
  planning::NextStep concessions_;  // The parsed form of `allowed_`.
  std::vector<std::string> outage_namespaces_;
  std::string spot_nodes_;
  Invocation invocation_;
  std::string policy_;
  bool json_ = false;
  std::string html_;  // The path of the HTML report, if one is wanted.
};

}  // namespace stowage::kubectl
