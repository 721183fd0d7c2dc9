#include "cmd/kubectl-stowage/simulate/question.h"

#include <utility>

namespace stowage::kubectl {
namespace {

template <typename... Handlers>
struct Overloaded : Handlers... {
  using Handlers::operator()...;
};
template <typename... Handlers>
Overloaded(Handlers...) -> Overloaded<Handlers...>;

}  // namespace

base::Result<Answer> answer(const Question& question, const simulation::Snapshot& snapshot,
                            const simulation::Policy* policy,
                            const simulation::Progress& progress) {
  return std::visit(Overloaded{
                        [&](const CompareQuestion& asked) -> base::Result<Answer> {
                          return simulation::compare(snapshot, simulation::knownPolicies(),
                                                     progress, asked.threads);
                        },
                        [&](const FitQuestion& asked) -> base::Result<Answer> {
                          return simulation::fit(snapshot, asked.workloads, policy, progress);
                        },
                        [&](const RemoveQuestion& asked) -> base::Result<Answer> {
                          auto removal =
                              simulation::removeNodes(snapshot, asked.nodes, policy, progress);
                          if (!removal) return base::fail(removal.error());
                          return std::move(*removal);
                        },
                        [&](const ConsolidateQuestion&) -> base::Result<Answer> {
                          return simulation::planRemovals(snapshot, policy, progress);
                        },
                    },
                    question);
}

bool isRefusal(const Answer& answer) {
  if (const auto* fit = std::get_if<simulation::Fit>(&answer)) return fit->unplaced > 0;
  if (const auto* removal = std::get_if<simulation::Removal>(&answer))
    return removal->unplaced > 0 || !removal->obstacles.empty();
  return false;
}

}  // namespace stowage::kubectl
