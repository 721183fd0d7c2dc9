// What `kubectl stowage simulate` is asked, and the answer. Plain values; the functions are pure.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "cmd/kubectl-stowage/money.h"
#include "cmd/kubectl-stowage/simulate/rebalancer_estimate.h"
#include "planning/cost/utilization.h"
#include "planning/questions/compare.h"
#include "planning/questions/consolidation.h"
#include "planning/questions/fit.h"
#include "planning/questions/next_steps.h"
#include "planning/questions/removal.h"
#include "planning/sizing/right_size.h"

namespace stowage::kubectl {

struct AdviceOptions {
  RebalancerSettings rebalancer = {};
  // If false, next steps are searched only if the plan frees nothing, which saves many plans.
  bool always_finds_next_steps = true;
};

// What could Stowage save?
struct CompareQuestion {
  planning::SavingOptions options = {};
  std::size_t threads = 1;
  AdviceOptions advice = {};
  std::optional<planning::SizingOptions> sizing = {};  // absent: node sizes are not compared
};
// Do these workloads fit?
struct FitQuestion {
  std::vector<input::Workload> workloads;
  std::vector<std::string> notes = {};  // of the manifest
};
// Where do the pods of these nodes go?
struct RemoveQuestion {
  std::vector<base::Symbol> nodes;
  planning::DrainOptions options = {};
};
// Which nodes can go?
struct ConsolidateQuestion {
  planning::SavingOptions options = {};
  AdviceOptions advice = {};
};
// Which node types and counts would cost least?
struct RightSizeQuestion {
  planning::SavingOptions options = {};
  planning::SizingOptions sizing = {};
};
using Question = std::variant<CompareQuestion, FitQuestion, RemoveQuestion, ConsolidateQuestion,
                              RightSizeQuestion>;

// The input lacks so much that any answer would be a guess.
struct Withheld {
  snapshot::MissingInput missing;
};

// What --compare and --consolidate find out beyond their plan.
struct SavingAdvice {
  planning::Utilization utilization = {};
  planning::NextSteps next_steps = {};
  RebalancerEstimate rebalancer = {};
  bool is_large = false;  // the cluster is too large to try all changes
  std::optional<planning::RightSizing> sizing = {};
};

// What an answer needs to know about the command line.
struct Invocation {
  std::string flags = {};     // for suggested commands to repeat; quoted, with a leading blank
  std::string no_usage = {};  // why the usage of pods could not be read
  bool from_files = false;
  bool details = false;
  bool has_own_prices = false;  // which the rebalancer does not know
};

struct Answer {
  const char* question = "";  // its name in JSON
  std::variant<Withheld, planning::Comparison, planning::Fit, planning::Removal,
               planning::RemovalPlan, planning::RightSizing>
      found;
  std::vector<std::string> notes = {};  // beside what the input lacks
  std::string placed_by = {};           // of a plan: the scheduler that it assumes
  PriceUnit unit = {};
  SavingAdvice advice = {};
  Invocation invocation = {};
};

// `policy`: null for the default of the question; a comparison does not use it.
base::Result<Answer> answer(const Question& question, const snapshot::Snapshot& snapshot,
                            const simulation::Policy* policy,
                            const snapshot::Progress& progress = {});

// 0: yes. 1: some pod fits nowhere, or a drain would stop. 2: the answer is withheld.
int exitCodeOf(const Answer& answer);
// Null: the answer is about no saving.
const planning::Saving* savingOf(const Answer& answer);

// For people; `colours`: for a terminal that shows them.
std::string answerText(const Answer& answer, const snapshot::Snapshot& snapshot,
                       bool colours = false);
// Its fields are those of docs/reference/simulation.md.
std::string answerJson(const Answer& answer, const snapshot::Snapshot& snapshot);
// One page without any outside address.
std::string answerHtml(const Answer& answer, const snapshot::Snapshot& snapshot);

}  // namespace stowage::kubectl
