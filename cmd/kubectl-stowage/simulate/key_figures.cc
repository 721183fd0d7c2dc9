#include "cmd/kubectl-stowage/simulate/key_figures.h"

#include <fmt/format.h>

#include "cmd/kubectl-stowage/simulate/amount_text.h"
#include "cmd/kubectl-stowage/simulate/saving_actions.h"
#include "cmd/kubectl-stowage/simulate/saving_sentences.h"
#include "drains/forecast_text.h"

namespace stowage::kubectl {
namespace {

// Reduces `money` to the bare amount, by dropping "about" and moving "a month" into the title.
KeyFigure moneyFigure(std::string title, std::string money, const std::string& remark) {
  constexpr std::string_view kAbout = "about ";
  constexpr std::string_view kPeriod = " a month";
  if (money.starts_with(kAbout)) money.erase(0, kAbout.size());
  if (money.ends_with(kPeriod)) {
    money.resize(money.size() - kPeriod.size());
    title += ", a month";
  }
  return {std::move(title), std::move(money), remark};
}

KeyFigure savingFigure(const Answer& answer) {
  const planning::Action* action = headlineAction(answer);
  if (action == nullptr) return {"Saving", "none", "without a risk or a concession"};
  const Bill bill(answer);
  const std::string money = bill.money(action->saved);
  const std::string how = actionSummary(*action, answer);
  if (money.empty()) return {"Saving", bill.share(action->saved), how};
  return moneyFigure("Saving", money, bill.share(action->saved) + ", " + how);
}

}  // namespace

std::vector<KeyFigure> keyFiguresOf(const Answer& answer) {
  const auto without = countOutcomes(answer.forecast, &drains::WorkloadForecast::without_stowage);
  const auto with = countOutcomes(answer.forecast, &drains::WorkloadForecast::with_stowage);
  const std::string unknown = with.unknown > 0 ? fmt::format("; {} unknown", with.unknown) : "";
  const KeyFigure outages{"Workloads that a drain takes down",
                          fmt::format("{} of {}", without.outages, answer.forecast.size()),
                          fmt::format("{} with Stowage{}", with.outages, unknown)};
  if (std::holds_alternative<DrainReport>(answer.found)) {
    return {outages,
            {"Workloads that block a drain", std::to_string(without.blocks),
             fmt::format("{} with Stowage", with.blocks)}};
  }
  const planning::Saving* saving = savingOf(answer);
  if (saving == nullptr) return {};
  const Bill bill(answer);
  const std::string cost = bill.money(planning::amountOf(saving->workers));
  return {moneyFigure("Cost today", cost.empty() ? "unknown" : cost, bill.basis()),
          savingFigure(answer), outages};
}

}  // namespace stowage::kubectl
