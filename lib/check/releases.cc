// Finds pods that were released from their ReplicaSet, and checks that a scheduler will delete them
// or give them back.
#include <fmt/format.h>

#include <algorithm>

#include "check/rules.h"
#include "explain/object_text.h"
#include "input/missing_input.h"
#include "rebalancing/release_review.h"
#include "shell/command.h"

namespace stowage::check {
namespace {

// Returns "" if a scheduler will end the releases, as far as the input shows.
std::string whyNoSchedulerManages(const CheckInput& input) {
  if (input.programs_unread) return {};
  std::string why = "no scheduler is installed";
  for (const InstalledProgram& program : input.programs) {
    if (program.component != "scheduler") continue;
    const kubeapi::Lease* lease = program.lease.get();
    const bool leads =
        program.lease_unread ||
        (lease != nullptr && !lease->holder.empty() && lease->renew_time &&
         input.now - *lease->renew_time <= std::chrono::seconds(lease->duration_seconds));
    if (leads && program.may_patch_pods) return {};
    why = leads ? "the scheduler may not patch pods" : "the scheduler has no leader";
  }
  return why;
}

// The pod's owner can edit the annotation, so the configured timeouts bound its times.
bool isOverdue(const snapshot::Release& release, const CheckInput* input, base::WallTime now) {
  const base::WallTime cutoff = now - rebalancing::kGiveBackGracePeriod;
  if (release.until < cutoff || release.since > now + rebalancing::kGiveBackGracePeriod)
    return true;
  base::Duration timeout = config::StartFirstConfig().drain_timeout;
  if (input != nullptr) {
    for (const InstalledProgram& program : input->programs) {
      if (program.rebalancing)
        timeout = std::max(
            {timeout, program.start_first.drain_timeout, program.rebalancing->move_timeout});
    }
  }
  return release.since < cutoff - timeout;
}

}  // namespace

void checkReleases(const CheckInput* input, const snapshot::Snapshot& snapshot,
                   std::vector<CheckFinding>& out) {
  const std::string why_unmanaged = input == nullptr ? "" : whyNoSchedulerManages(*input);
  std::vector<std::string> managed;
  std::vector<std::string> abandoned;
  std::vector<std::string> restored;
  for (const kubeapi::PodPtr& pod : snapshot.objects.all<kubeapi::Pod>()) {
    if (pod->meta.deletion_time || kubeapi::isTerminal(*pod)) continue;
    if (snapshot::restoredReleaseOf(*pod)) restored.push_back(kubeapi::objectKey(pod->meta));
    const auto release = snapshot::releaseOf(*pod);
    if (!release) continue;
    const bool is_overdue = isOverdue(*release, input, snapshot.taken);
    (is_overdue || !why_unmanaged.empty() ? abandoned : managed)
        .push_back(kubeapi::objectKey(pod->meta));
  }
  if (!restored.empty()) {
    out.push_back({Severity::kWrong, "released",
                   "these pods were restored from a backup of released pods, so no rollout or "
                   "scale-down deletes them: " +
                       input::firstFewNames(restored),
                   shell::kubectl("stowage give-back -A").text()});
  }
  if (!abandoned.empty()) {
    out.push_back(
        {Severity::kWrong, "released",
         fmt::format(
             "{} that no scheduler gives back: {}; {}. No rollout or scale-down deletes such a pod",
             explain::counted(abandoned.size(), "released pod"), input::firstFewNames(abandoned),
             why_unmanaged.empty() ? "the release has expired" : why_unmanaged),
         shell::kubectl("stowage give-back -A").text()});
  }
  if (!managed.empty()) {
    out.push_back(
        {Severity::kNote, "released",
         fmt::format("{}, so that new pods start first: {}",
                     explain::counted(managed.size(), "released pod"),
                     input::firstFewNames(managed)),
         "to see what they wait for, run: " + shell::kubectl("stowage rebalance").text()});
  }
}

}  // namespace stowage::check
