#include "scheduling/cycle/reconfiguration.h"

#include <string_view>
#include <utility>

namespace stowage::scheduling {
namespace {

constexpr std::string_view kReload = "ConfigurationReload";

}  // namespace

void Reconfiguration::run() {
  context_.queue.setBackoff(context_.options.pod_initial_backoff, context_.options.pod_max_backoff);
  context_.queue.setFeatures(context_.options.features);
  context_.cache.setFeatures(context_.options.features);  // before runners are made from it
  Runners runners = successors();
  moveEntries(runners);
  install(std::move(runners));
  event_handlers_.onProfilesChange();
  // Unschedulable pods may fit under the new configuration.
  context_.queue.requeueWhere(kReload, [](const QueuedPod& entry) {
    return (entry.unschedulable_plugins & kQuarantineRejector) == 0;
  });
}

std::unique_ptr<ProfileRunner> Reconfiguration::runnerOf(const Profile& profile) const {
  return std::make_unique<ProfileRunner>(profile, context_.cache, context_.options.max_shapes,
                                         context_.options.verify_caches, &context_.clock);
}

// Returns a new runner for each existing profile number, followed by those of added profiles. The
// runners of removed profiles are marked as retired.
Reconfiguration::Runners Reconfiguration::successors() {
  Runners out(context_.profiles.size());
  for (const Profile& profile : context_.options.profiles) {
    std::size_t number = 0;
    while (number < context_.profiles.size() &&
           context_.profiles[number]->schedulerName() != profile.scheduler_name)
      ++number;
    if (number < context_.profiles.size()) {
      out[number] = runnerOf(profile);
    } else {
      out.push_back(runnerOf(profile));
    }
  }
  // Retired profiles get a new runner as well, which frees their cached results.
  for (std::size_t number = 0; number < context_.profiles.size(); ++number) {
    if (out[number] != nullptr) continue;
    out[number] = runnerOf(context_.profiles[number]->profile());
    out[number]->retire();
  }
  return out;
}

// A shape (a pod's requests and constraints) belongs to one runner, so each pod gets a new one.
// Pods that lose or change their profile leave the queue, and return with their new one if they
// have one. Those in flight stay, because their binding continues.
void Reconfiguration::moveEntries(const Runners& successors) {
  context_.queue.forEach([&](QueuedPod& entry) {
    const auto number = profileNumberOf(successors, context_.options, *entry.pod);
    if (number != entry.profile) {
      event_handlers_.keepForLaterProfiles(entry.pod);
      if (entry.place != Place::kInFlight) {
        dropFromQueue(context_, entry);
        return;
      }
    }
    context_.profiles[entry.profile]->shapes().release(entry.shape);
    entry.profile = number.value_or(entry.profile);
    entry.shape = successors[entry.profile]->acquireShape(*entry.pod);
    entry.signature = nullptr;  // which labels matter depends on the profile
  });
  ++context_.rule_changes;
}

void Reconfiguration::install(Runners successors) {
  for (std::size_t number = 0; number < successors.size(); ++number) {
    if (number < context_.profiles.size()) {
      context_.metrics.evaluations(number, *context_.profiles[number]);
      context_.profiles[number] = std::move(successors[number]);
    } else {
      context_.profiles.push_back(std::move(successors[number]));
    }
    context_.metrics.profileChanged(number, *context_.profiles[number]);
  }
}

}  // namespace stowage::scheduling
