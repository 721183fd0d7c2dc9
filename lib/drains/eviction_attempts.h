// The eviction webhook records refused evictions in an annotation of the pod. That is how the
// replica that answers tells the leader about a drain, and how a hold survives a restart.
// docs/reference/drains.md has the format. Pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "base/clock.h"
#include "drains/durations.h"
#include "kubeapi/pod.h"

namespace stowage::drains {

inline constexpr const char* kEvictionAnnotation = "stowage.dev/eviction";
// A drain that was aborted and is started again gets a second hold. There is no third one, so that
// an evictor that rarely retries still succeeds, and forged requests start few surge pods.
inline constexpr int kMaxHolds = 2;

// Why the leader has given up the latest hold.
enum class HoldFailure : std::uint8_t { kNone, kNotCreated, kCrashed, kUnschedulable };

struct EvictionAttempts {
  base::WallTime last{};
  int holds = 0;                // It stays 0 while only a budget refuses the evictions.
  base::WallTime held_since{};  // The start of the latest hold.
  HoldFailure failure = HoldFailure::kNone;
  // When this replica last failed to write the annotation. It is not stored.
  base::WallTime last_failed_write{};

  [[nodiscard]] bool areOngoing(base::WallTime now) const { return now - last < kMaxRetryGap; }
  friend bool operator==(const EvictionAttempts&, const EvictionAttempts&) = default;
};

bool hasEvictionAnnotation(const kubeapi::Pod& pod);
// Returns nullopt if the annotation is missing, malformed, or copied from another pod.
std::optional<EvictionAttempts> recordedAttempts(const kubeapi::Pod& pod);
// Also returns nullopt if the attempts have expired, or lie in the future.
std::optional<EvictionAttempts> currentAttempts(const kubeapi::Pod& pod, base::WallTime now);

// Combines two records of one pod. The earlier start of a hold wins, so nothing extends a hold.
EvictionAttempts mergeAttempts(const EvictionAttempts& a, const EvictionAttempts& b);
// Returns whether the pod's annotation is too far behind `attempts`.
bool needsRecording(const kubeapi::Pod& pod, const EvictionAttempts& attempts);

// Returns a merge patch that sets the annotation, or removes it.
std::string attemptsPatch(const kubeapi::Pod& pod, const std::optional<EvictionAttempts>& attempts);
// Extends a patch of a held pod, so that it also records the failure of the hold.
std::string withHoldFailure(const std::string& patch, const kubeapi::Pod& pod, HoldFailure failure);

}  // namespace stowage::drains
