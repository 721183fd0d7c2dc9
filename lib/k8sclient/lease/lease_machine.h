// LeaseMachine: the rules of leader election over a Lease, one try at a time, without thread, clock
// or I/O. begin() opens a try; each answer gives the next call, until the try is done.
//
//   believes to lead, record valid --> PUT with the remembered version --ok--> held
//          | otherwise, or refused
//          v
//         GET --404--> POST --ok--> held
//          | record changed: remember it and when we saw that (our steady clock, never its times)
//          | held by another and seen changing within its leaseDurationSeconds --> not held
//          v
//         PUT (transitions + 1 unless it was ours) --ok--> held       any other answer --> not held
//
// Assumption: clocks run at about the same rate; they may differ by any amount.
// Thread safety: none. Source: client-go tools/leaderelection/leaderelection.go, v0.36.3.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/clock.h"
#include "base/rng.h"
#include "base/status.h"
#include "k8sclient/rest/api_client.h"
#include "kubeapi/lease.h"

namespace stowage::k8sclient {

struct LeaseOptions {
  std::string ns;
  std::string name;
  std::string identity;  // "hostname_uuid"
  base::Duration lease_duration = std::chrono::seconds(15);
  base::Duration renew_deadline = std::chrono::seconds(10);
  base::Duration retry_period = std::chrono::seconds(2);
};

// The wait between tries is retry_period * (1 + U * kLeaseJitter), with U random in [0, 1).
inline constexpr double kLeaseJitter = 1.2;

// Checks that lease_duration > renew_deadline > 1.2 * retry_period > 0, that the lease lasts at
// least a second, and that the names and the identity are set.
base::Status validate(const LeaseOptions& options);
// "hostname_uuid": different for every process whose `rng` has a seed of its own.
std::string leaseIdentity(std::string_view hostname, base::Rng& rng);

class LeaseMachine {
 public:
  explicit LeaseMachine(LeaseOptions options) : options_(std::move(options)) {}

  struct Call {
    enum class Kind { kGet, kCreate, kUpdate } kind = Kind::kGet;
    kubeapi::Lease lease;  // the object to send with kCreate or kUpdate
  };
  // What the server said to the call: the lease as it now is, or the error.
  using Answer = tl::expected<kubeapi::LeasePtr, ApiError>;

  Call begin(base::SteadyTime now, base::WallTime wall);
  // Returns the next call, or nullopt when the try is over. held() then gives the result.
  std::optional<Call> onAnswer(const Answer& answer, base::SteadyTime now, base::WallTime wall);

  // Returns the update that releases the lease by clearing its holder and setting a duration of one
  // second. Returns nullopt if we are not the holder.
  [[nodiscard]] std::optional<Call> release(base::WallTime wall) const;
  // Stores a newly read lease after the update from release() failed with a conflict.
  void refresh(kubeapi::LeasePtr lease, base::SteadyTime now);
  void onReleased();

  // The last try succeeded.
  [[nodiscard]] bool held() const { return held_; }
  // The holder that was seen last; "" when none.
  [[nodiscard]] std::string holder() const;
  // When the record that was seen last runs out unless it changes again; nullopt when no one holds
  // it.
  [[nodiscard]] std::optional<base::SteadyTime> expiresAt() const;
  // Returns until when the last change of the record shows that the election works. Reading the
  // record for the first time is no change, because its holder may have stopped long ago.
  [[nodiscard]] base::SteadyTime activeUntil() const { return active_until_; }
  // Returns true if we are the holder of the lease as last seen.
  [[nodiscard]] bool ours() const;
  // Returns true if the last renewal had to read the lease because the direct update failed.
  [[nodiscard]] bool slowPath() const { return slow_path_; }

 private:
  enum class Expect { kNothing, kBlindUpdate, kGet, kCreate, kUpdate };

  [[nodiscard]] bool valid(base::SteadyTime now) const;
  void observe(kubeapi::LeasePtr lease, base::SteadyTime now);
  // Returns `lease` with us as its holder, acquired and renewed at `wall`. The number of
  // transitions and the resource version are unchanged.
  [[nodiscard]] kubeapi::Lease heldByUs(kubeapi::Lease lease, base::WallTime wall) const;
  std::optional<Call> afterGet(const kubeapi::LeasePtr& lease, base::SteadyTime now,
                               base::WallTime wall);
  std::optional<Call> done(bool held);

  const LeaseOptions options_;
  Expect expect_ = Expect::kNothing;
  bool held_ = false;
  bool slow_path_ = false;
  kubeapi::LeasePtr observed_;
  base::SteadyTime observed_at_{};
  base::SteadyTime active_until_ = base::SteadyTime::min();
  base::SteadyTime began_{};  // when the current try began
};

}  // namespace stowage::k8sclient
