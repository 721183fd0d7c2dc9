#include "cmd/kubectl-stowage/simulate/short_answer.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "cmd/kubectl-stowage/cluster_flags.h"
#include "cmd/kubectl-stowage/simulate/saving_actions.h"
#include "cmd/kubectl-stowage/simulate/saving_sentences.h"
#include "cmd/kubectl-stowage/simulate/sizing_answer.h"
#include "cmd/kubectl-stowage/simulate/utilization_section.h"

namespace stowage::kubectl {
namespace {

constexpr std::ptrdiff_t kMaxShortAnswerLines = 30;

struct ShortAnswerLimits {
  std::size_t pools;
  std::size_t actions;
  std::size_t notes;
};
// The first limits with which the wrapped text fits are used.
constexpr auto kShortAnswerLimits = std::to_array<ShortAnswerLimits>({{10, 5, 8},
                                                                      {6, 4, 6},
                                                                      {4, 4, 4},
                                                                      {4, 4, 2},
                                                                      {4, 4, 1},
                                                                      {3, 3, 1},
                                                                      {2, 2, 1},
                                                                      {4, 4, 0},
                                                                      {3, 3, 0},
                                                                      {2, 2, 0},
                                                                      {1, 1, 0}});

Section firstObstacles(const std::vector<planning::SavingObstacle>& obstacles, std::size_t count) {
  Section section{.heading = "What blocks node removal",
                  .lines = obstacleSentences(obstacles),
                  .has_title = true};
  section.lines.resize(std::min(section.lines.size(), count));
  return section;
}

std::vector<Section> sectionsWithoutActions(const Answer& answer, std::size_t max_lines) {
  if (savingOf(answer)->workers.nodes == 0) return {};
  const Section obstacles = firstObstacles(relevantObstacles(answer), max_lines);
  const auto next = [&](const std::string& line, const std::string& flags) {
    return Section{
        .heading = "Next", .lines = {line}, .commands = {simulateCommandWith(flags, answer)}};
  };
  if (!answer.advice.sizing)
    return {obstacles, next("Next, try other node sizes:", "--right-size")};
  Section sizes{.heading = "No other node size is recommended", .has_title = true};
  for (const planning::PoolSizing& pool : answer.advice.sizing->pools) {
    if (sizes.lines.size() < max_lines) sizes.lines.push_back("- " + sizingSummary(pool) + ".");
  }
  return {obstacles, sizes, next("Next, see why each node stays:", "--consolidate")};
}

std::vector<Section> actionAndCommandSections(const Answer& answer, std::size_t max_actions) {
  std::vector<SavingAction> actions = savingActionsOf(answer);
  if (actions.empty()) return sectionsWithoutActions(answer, max_actions);
  // The least harmful action is always shown, because it is the one to try next.
  const auto safest = std::ranges::min_element(actions, {}, &SavingAction::harm);
  const std::size_t next =
      std::min(static_cast<std::size_t>(safest - actions.begin()), max_actions - 1);
  actions[next] = *safest;
  actions.resize(std::min(actions.size(), max_actions));
  const Section obstacles =
      firstObstacles(savingOf(answer)->obstacles, answer.advice.is_large ? max_actions : 0);
  const bool overlap = actions.size() > 1 || answer.advice.next_steps.together;
  return {{.heading = overlap ? "What you can do (these savings overlap, so do not add them up)"
                              : "What you can do",
           .lines = actionSentences(actions, answer),
           .has_title = true},
          obstacles,
          {.heading = "Next",
           .lines = {fmt::format("Next, preview action {}{}:", next + 1,
                                 actions.size() > 1 ? ", which is the least disruptive" : "")},
           .commands = {simulateCommandWith(actions[next].flags, answer)}}};
}

Outline shortened(const Outline& full, const Answer& answer, const ShortAnswerLimits& limits) {
  Outline outline{full.headline,
                  actionAndCommandSections(answer, limits.actions),
                  {full.basis.front()},
                  full.notes};
  outline.sections.insert(outline.sections.begin(), utilizationSection(answer, limits.pools, true));
  std::erase_if(outline.sections, [](const Section& each) { return each.lines.empty(); });
  outline.notes.resize(std::min(full.notes.size(), limits.notes));
  const std::size_t omitted = full.notes.size() - outline.notes.size();
  outline.basis.back() +=
      fmt::format(" Add --details for {}{}.", omitted > 0 ? counted(omitted, "more note") : "more",
                  savingOf(answer)->priced ? "" : ", or --prices for amounts of money");
  return outline;
}

}  // namespace

Outline shortOutlineOf(const Answer& answer, const snapshot::Snapshot& snapshot) {
  Outline full = outlineOf(answer, snapshot);
  // The warnings about the plan come before the notes on the input, so they are the last to be cut.
  std::ranges::rotate(full.notes, full.notes.end() - std::ssize(answer.notes));
  Outline outline;
  for (const ShortAnswerLimits& limits : kShortAnswerLimits) {
    outline = shortened(full, answer, limits);
    if (std::ranges::count(fitted(withClusterFlags(outlineText(outline))), '\n') <=
        kMaxShortAnswerLines)
      break;
  }
  return outline;
}

}  // namespace stowage::kubectl
