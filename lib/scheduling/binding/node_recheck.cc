// The part of BindingCycle that checks a pod's node again after a wait. Other schedulers do not see
// an assumed pod, so they may have taken its room, and the kubelet would refuse it. A drain that
// has begun meanwhile would miss it.
#include <fmt/format.h>

#include "scheduling/binding/binding_cycle.h"
#include "scheduling/cache/trial.h"

namespace stowage::scheduling {
namespace {

// A bind may take as long to reach the API server.
constexpr base::Duration kShortWait = std::chrono::milliseconds(250);

// Other filters would count the pod's own volumes and devices against it, or depend on the order of
// a gang's members. A new volume ties the pod to its node, so then only the kubelet's checks count.
bool endsBinding(std::string_view filter, placement::Fit fit, bool is_tied) {
  if (filter == "NodeResourcesFit" || filter == "NodePorts") return true;
  const bool anti_affinity = filter == "InterPodAffinity" && fit == placement::Fit::kUnschedulable;
  return !is_tied && (anti_affinity || filter == "NodeUnschedulable" ||
                      filter == "TaintToleration" || filter == "NodeAffinity");
}

}  // namespace

bool BindingCycle::failsOnRecheck(const PendingBind& pending) {
  const base::SteadyTime now = context_.clock.now();
  if (now - pending.attempt.bind_started.value_or(now) < kShortWait) return false;
  const Symbol& uid = pending.request.pod.uid;
  const QueuedPod* entry = context_.queue.find(uid);
  const CachedPod* pod = context_.cache.find(uid);
  const placement::NodeIndex node = context_.cache.state().findNode(pending.request.node);
  if (entry == nullptr || pod == nullptr || !pod->assumed || node == placement::kNoNode)
    return false;
  ProfileRunner& profile = *context_.profiles[entry->profile];
  placement::FilterResult result;
  {
    Trial trial(context_.cache);
    trial.takeOff(*pod);
    result = profile.search().checkNow({*entry->pod, entry->shape}, node);
  }
  const auto& filters = profile.plugins().filter_names;
  if (result.fit == placement::Fit::kFits || result.rule >= filters.size() ||
      !endsBinding(filters[result.rule], result.fit, pending.waited_for_controller))
    return false;
  fail(uid, fmt::format("node {} changed while the pod waited for its binding: {} now rejects it",
                        pending.request.node.view(), filters[result.rule]));
  return true;
}

}  // namespace stowage::scheduling
