#include "rebalancing/job_rules.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdint>

#include "base/parse_number.h"
#include "kubeapi/kept_annotations.h"

namespace stowage::rebalancing {
namespace {

// The exit codes after SIGTERM and SIGKILL, and those that programs commonly use when they handle
// SIGTERM.
constexpr std::array kExitCodesOfEvictions = {143, 137, 1, 2, 130, 255};

// A condition that an evicted pod has once its containers have ended.
bool isOfEvictedPod(const std::pair<base::Symbol, base::Symbol>& condition) {
  const std::string_view type = condition.first.view();
  if (condition.second.view() == "True")
    return type == "DisruptionTarget" || type == "PodScheduled" || type == "Initialized";
  return condition.second.view() == "False" &&
         (type == "Ready" || type == "ContainersReady" || type == "PodReadyToStartContainers");
}

// The first rule that matches decides. Exit codes are of any container: a rule that names one
// container may well mean the one that the eviction stops.
std::string_view actionAfterEviction(const kubeapi::JobFacts& job, int exit_code) {
  for (const kubeapi::PodFailureRule& rule : job.failure_rules) {
    const bool by_code = !rule.exit_codes.empty() &&
                         (std::ranges::count(rule.exit_codes, exit_code) > 0) != rule.not_in;
    if (by_code || std::ranges::any_of(rule.conditions, isOfEvictedPod)) return rule.action.view();
  }
  return "Count";
}

std::string whyNoRetryIsLeft(const kubeapi::JobFacts& job, const kubeapi::Pod& pod) {
  const auto uses_last = [](std::int64_t failures, std::int32_t limit, const char* field) {
    return failures + 1 < limit ? ""
                                : fmt::format(
                                      "has no retry to spare: {} is {}, and {} pods have "
                                      "failed; a podFailurePolicy can ignore DisruptionTarget",
                                      field, limit, failures);
  };
  if (job.backoff_limit_per_index) {
    const base::Symbol* count = pod.meta.annotations.find(kubeapi::kJobIndexFailureCount);
    const auto failures = count == nullptr ? 0 : base::parseNumber<std::int32_t>(count->view());
    std::string why = uses_last(failures.value_or(INT32_MAX), *job.backoff_limit_per_index,
                                "backoffLimitPerIndex");
    if (!why.empty()) return why;
  }
  return uses_last(std::int64_t{job.failed} + job.terminating, job.backoff_limit, "backoffLimit");
}

}  // namespace

std::size_t podsWantedBy(const kubeapi::JobFacts& job) {
  // Without `completions`, the first pod that succeeds ends the creation of pods.
  if (job.inactive || (!job.completions && job.succeeded > 0)) return 0;
  const std::int64_t left = std::int64_t{job.completions.value_or(INT32_MAX)} - job.succeeded;
  return static_cast<std::size_t>(
      std::max<std::int64_t>(0, std::min<std::int64_t>(job.parallelism.value_or(1), left)));
}

bool hasStoppedAfterFailure(const kubeapi::JobFacts& job) {
  return job.inactive && job.failed > 0 && job.succeeded < job.completions.value_or(1);
}

std::string whyJobMayFail(const kubeapi::JobFacts& job, const kubeapi::Pod& pod) {
  if (job.has_deadline) return "has activeDeadlineSeconds";
  if (podsWantedBy(job) == 0) return "creates no more pods";
  bool counts = false;
  for (const int exit_code : kExitCodesOfEvictions) {
    const std::string_view action = actionAfterEviction(job, exit_code);
    if (action.starts_with("Fail"))
      return fmt::format("has a rule {} in its podFailurePolicy that an eviction may match",
                         action);
    counts |= action != "Ignore";
  }
  return counts ? whyNoRetryIsLeft(job, pod) : "";
}

}  // namespace stowage::rebalancing
