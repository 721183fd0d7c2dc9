// GangBarrier holds back the binds of a gang (pods that must start together) until the needed
// number of members is ready. It starts closed, and then either opens or is cancelled for good. It
// is single-threaded. GangCycle and the pending binds of the members share its ownership.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "scheduling/ports.h"

namespace stowage::scheduling {

class GangBarrier {
 public:
  explicit GangBarrier(std::size_t needed) : needed_(needed) {}

  void addMember(const Symbol& uid) { members_.push_back(uid); }
  // Returns the UIDs in the order of the decision, including members that have left.
  [[nodiscard]] const std::vector<Symbol>& members() const { return members_; }

  // Counts a member that is ready to be bound. Returns true if the barrier could open now. Opening
  // is a separate step, so that the caller can first check the members' nodes again.
  bool arrive();
  // Opens a closed barrier if enough members are ready. Returns true if it did.
  bool tryOpen();
  // Counts a member that has left the binding cycle.
  void leave(bool had_arrived);
  // Cancels a closed barrier. Returns false if it was already open or cancelled.
  bool cancel();

  [[nodiscard]] bool isClosed() const { return state_ == State::kClosed; }
  [[nodiscard]] bool isOpen() const { return state_ == State::kOpen; }
  // Returns true if the barrier is closed and too few members remain for it ever to open.
  [[nodiscard]] bool lacksMembers() const {
    return isClosed() && members_.size() - lost_ < needed_;
  }

 private:
  enum class State : std::uint8_t { kClosed, kOpen, kCancelled };

  State state_ = State::kClosed;
  std::size_t needed_;
  std::vector<Symbol> members_;
  std::size_t lost_ = 0;
  std::size_t ready_ = 0;
};

}  // namespace stowage::scheduling
