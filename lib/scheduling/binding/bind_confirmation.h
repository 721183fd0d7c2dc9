// BindConfirmation tracks one pod from the sending of its bind until the result is known. It is a
// value without I/O; BindSender makes the requests.
//
//   kAwaitingAnswer ─► unclear answer ─┬─► kReadingPod ◄─► kReadPodLater
//                                      └─► kWaitingForWatch (if there is no PodReader)
//
// A repeated bind starts again in kAwaitingAnswer.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "base/clock.h"
#include "scheduling/ports.h"

namespace stowage::scheduling {

class BindConfirmation {
 public:
  enum class State : std::uint8_t { kAwaitingAnswer, kReadingPod, kReadPodLater, kWaitingForWatch };
  static constexpr std::size_t kStates = static_cast<std::size_t>(State::kWaitingForWatch) + 1;
  [[nodiscard]] State state() const { return state_; }

  // Records that the watch showed the pod on a node before the answer arrived.
  void markSeenOnNode() { seen_on_node_ = true; }
  [[nodiscard]] bool wasSeenOnNode() const { return seen_on_node_; }

  // Keeps an answer that leaves open whether the pod is bound, until the pod has been read.
  void recordUnclearAnswer(BindOutcome outcome, const std::string& error) {
    outcome_ = outcome;
    error_ = error;
  }
  [[nodiscard]] bool outcomeWasUnknown() const { return outcome_ == BindOutcome::kUnknown; }
  [[nodiscard]] const std::string& error() const { return error_; }

  void waitForWatch() { state_ = State::kWaitingForWatch; }
  void startRead() { state_ = State::kReadingPod; }
  // Sets readAt() after a failed read. The pause doubles with each failure, up to a limit.
  void readLater(base::SteadyTime now);
  [[nodiscard]] base::SteadyTime readAt() const { return read_at_; }

  [[nodiscard]] bool canRepeat() const;
  // Sets sendAt(), the earliest time at which the bind is sent again. Requires canRepeat().
  void planRepeat(base::SteadyTime now);
  [[nodiscard]] bool isRepeat() const { return repeats_ > 0; }
  [[nodiscard]] base::SteadyTime sendAt() const { return send_at_; }

 private:
  State state_ = State::kAwaitingAnswer;
  bool seen_on_node_ = false;
  BindOutcome outcome_ = BindOutcome::kFailed;
  std::uint32_t failed_reads_ = 0;
  std::uint32_t repeats_ = 0;
  base::SteadyTime send_at_{};
  base::SteadyTime read_at_{};
  std::string error_;
};

}  // namespace stowage::scheduling
