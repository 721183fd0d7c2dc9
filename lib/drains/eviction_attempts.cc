#include "drains/eviction_attempts.h"

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>

#include "base/parse_number.h"
#include "base/text.h"
#include "drains/durations.h"
#include "kubeapi/json_out.h"
#include "kubeapi/json_scan.h"

namespace stowage::drains {
namespace {

// It is indexed by HoldFailure.
constexpr std::array<std::string_view, 4> kFailureNames = {"", "NotCreated", "Crashed",
                                                           "Unschedulable"};

// A later version may know more failures, and each of them ends the hold.
HoldFailure failureNamed(std::string_view name) {
  const auto index = std::ranges::find(kFailureNames, name) - kFailureNames.begin();
  return index < std::ssize(kFailureNames) ? static_cast<HoldFailure>(index)
                                           : HoldFailure::kNotCreated;
}

const base::Symbol* evictionAnnotationOf(const kubeapi::Pod& pod) {
  static const base::Symbol key(kEvictionAnnotation);
  return pod.meta.annotations.find(key);
}

std::string attemptsJson(const kubeapi::Pod& pod, const EvictionAttempts& attempts) {
  std::string text;
  kubeapi::JsonOut out(text);
  out.element([&] {
    out.text("uid", pod.meta.uid.view());
    out.text("lastAttempt", base::formatTime(attempts.last));
    if (attempts.holds == 0) return;
    out.text("heldSince", base::formatTime(attempts.held_since));
    out.number("holds", attempts.holds);
    if (attempts.failure != HoldFailure::kNone)
      out.text("failure", kFailureNames.at(static_cast<std::size_t>(attempts.failure)));
  });
  return text;
}

}  // namespace

bool hasEvictionAnnotation(const kubeapi::Pod& pod) { return evictionAnnotationOf(pod) != nullptr; }

std::optional<EvictionAttempts> recordedAttempts(const kubeapi::Pod& pod) {
  const base::Symbol* text = evictionAnnotationOf(pod);
  if (text == nullptr) return std::nullopt;
  EvictionAttempts attempts;
  bool is_own = false;
  for (kubeapi::JsonScan scan(text->view()); scan.next();) {
    const std::string_view name = scan.key();
    const std::string value = kubeapi::decodeJsonString(scan.value()).value_or("");
    if (name == "uid") is_own = value == pod.meta.uid.view();
    if (name == "lastAttempt") attempts.last = base::parseTime(value).value_or(base::WallTime());
    if (name == "heldSince")
      attempts.held_since = base::parseTime(value).value_or(base::WallTime());
    if (name == "failure") attempts.failure = failureNamed(value);
    if (name == "holds") attempts.holds = base::parseNumber<int>(scan.value()).value_or(0);
  }
  if (!is_own || attempts.last <= base::WallTime()) return std::nullopt;
  attempts.holds = std::clamp(attempts.holds, 0, kMaxHolds);
  attempts.held_since = std::clamp(attempts.held_since, base::WallTime(), attempts.last);
  return attempts;
}

std::optional<EvictionAttempts> currentAttempts(const kubeapi::Pod& pod, base::WallTime now) {
  const auto attempts = recordedAttempts(pod);
  if (!attempts || attempts->last > now + kMaxReplicaSkew ||
      attempts->last <= now - kAttemptLifetime)
    return std::nullopt;
  return attempts;
}

EvictionAttempts mergeAttempts(const EvictionAttempts& a, const EvictionAttempts& b) {
  EvictionAttempts merged = a.holds > b.holds ? a : b;
  if (a.holds == b.holds) {
    merged.held_since = std::min(a.held_since, b.held_since);
    merged.failure = std::max(a.failure, b.failure);
  }
  merged.last_failed_write = std::max(a.last_failed_write, b.last_failed_write);
  merged.last = std::max(a.last, b.last);
  return merged;
}

bool needsRecording(const kubeapi::Pod& pod, const EvictionAttempts& attempts) {
  const auto stored = currentAttempts(pod, attempts.last);
  return !stored || stored->holds < attempts.holds ||
         attempts.last - stored->last >= kAttemptRefresh;
}

std::string attemptsPatch(const kubeapi::Pod& pod,
                          const std::optional<EvictionAttempts>& attempts) {
  std::string body;
  kubeapi::JsonOut out(body);
  out.element([&] {
    out.present("metadata", [&] {
      out.text("uid", pod.meta.uid.view());
      // An update must not overwrite a failure that the leader has just recorded.
      if (attempts && hasEvictionAnnotation(pod))
        out.text("resourceVersion", pod.meta.resource_version);
      out.present("annotations", [&] {
        attempts ? out.text(kEvictionAnnotation, attemptsJson(pod, *attempts))
                 : out.raw(kEvictionAnnotation, "null");
      });
    });
  });
  return body;
}

std::string withHoldFailure(const std::string& patch, const kubeapi::Pod& pod,
                            HoldFailure failure) {
  std::optional<EvictionAttempts> attempts = recordedAttempts(pod);
  if (!attempts || failure == HoldFailure::kNone) return patch;
  attempts->failure = failure;
  nlohmann::json extended = nlohmann::json::parse(patch);
  extended["metadata"]["annotations"][kEvictionAnnotation] = attemptsJson(pod, *attempts);
  return extended.dump();
}

}  // namespace stowage::drains
