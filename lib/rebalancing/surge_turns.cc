#include "rebalancing/surge_turns.h"

#include <fmt/format.h>

#include <algorithm>

#include "config/go_duration.h"
#include "rebalancing/pod_releaser.h"

namespace stowage::rebalancing {
namespace {

// Most drains follow their cordon within minutes, and should find the surge pod ready.
constexpr base::Duration kFirstTurn = std::chrono::minutes(5);
constexpr base::Duration kLaterTurn = std::chrono::minutes(1);
constexpr base::Duration kMinPause = std::chrono::seconds(30);

// The time doubles after each failure, so that a slow application starts in the end.
base::Duration startTimeout(const Turn& turn) {
  const int minutes = !turn.is_contended ? 10 : (turn.is_draining ? 5 : 2);
  return std::chrono::minutes(minutes << std::min(turn.failed_starts, 3));
}

}  // namespace

std::optional<GiveBack> whyTurnEnds(const Turn& turn, const config::StartFirstConfig& settings) {
  using enum GiveBack::Cause;
  if (turn.age >= settings.drain_timeout) {
    return GiveBack{fmt::format("{} within the drainTimeout of {}",
                                turn.ready_for ? "it was not evicted" : "no new pod was ready",
                                config::formatGoDuration(settings.drain_timeout)),
                    turn.ready_for ? kTurnOver : kStartFailed};
  }
  if (!turn.ready_for) {
    // A ReplicaSet retries a refused pod with a backoff of up to 16 minutes. A new release ends
    // that.
    if (turn.is_draining && !turn.has_surge_pod && turn.age >= kMinPause)
      return GiveBack{"no new pod was created, perhaps because of a quota; it is released again"};
    if ((turn.is_draining && !turn.is_contended) || turn.age < startTimeout(turn))
      return std::nullopt;
    return GiveBack{"no new pod was ready within " + config::formatGoDuration(startTimeout(turn)),
                    kStartFailed};
  }
  const bool is_over = turn.is_contended || turn.is_scarce
                           ? *turn.ready_for >= kDrainRetry
                           : *turn.ready_for >= kLaterTurn && turn.cordon_age >= kFirstTurn;
  if (turn.is_draining || !is_over) return std::nullopt;
  return GiveBack{"no drain has evicted it; it is retried until its node is drained or uncordoned",
                  kTurnOver};
}

base::Duration pauseAfter(const Turn& turn, GiveBack::Cause cause,
                          const config::StartFirstConfig& settings) {
  if (cause == GiveBack::Cause::kNotNeeded) return {};
  const base::Duration growing = (turn.is_draining ? turn.age : turn.cordon_age) / 2;
  return std::min(std::clamp(growing, kMinPause, kMaxPause), settings.drain_timeout);
}

}  // namespace stowage::rebalancing
