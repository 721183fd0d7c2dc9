#include "scheduling/report/inspect_member.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <utility>

#include "scheduling/algorithm/groups/decide_group.h"
#include "scheduling/algorithm/groups/group_checks.h"
#include "scheduling/cache/trial.h"

namespace stowage::scheduling {
namespace {

class MemberInspector {
 public:
  MemberInspector(const ClusterView& view, ProfileRunner& profile, const Group& group,
                  const kubeapi::Pod& pod, const InspectOptions& options)
      : view_(view), profile_(profile), group_(group), pod_(pod), options_(options) {
    finding_.name = group.key.name;
    finding_.members = group.members.size();
    finding_.min_count = group.known() ? minimumOf(group) : 0;
    for (const auto& [uid, member] : group.members) {
      if (view.cache.find(uid) != nullptr) {
        ++finding_.placed;
      } else if (uid == pod.meta.uid) {
        waiting_.push_back({std::make_shared<const kubeapi::Pod>(pod)});
      } else if (group.gated == 0 || member->spec.scheduling_gates.empty()) {
        waiting_.push_back({member});
      }
    }
  }

  PodInspection run() && {
    found_.message = finding_.message = whyIncomplete(view_.cache.groups(), group_);
    finding_.complete = finding_.message.empty();
    if (finding_.complete) found_.refusal = finding_.message = refusal();
    if (finding_.message.empty()) {
      for (GroupMember& member : waiting_) member.shape = profile_.acquireShape(*member.pod);
      GroupProgress progress;
      take(decideGroup(view_, profile_, group_, waiting_, progress));
      for (const GroupMember& member : waiting_) profile_.shapes().release(member.shape);
    }
    found_.group = std::move(finding_);
    return std::move(found_);
  }

 private:
  [[nodiscard]] std::string refusal() const {
    for (const GroupMember& member : waiting_) {
      if (const std::string why = whyPodRefused(profile_, *member.pod); !why.empty())
        return fmt::format("pod {} of the pod group: {}", member.pod->meta.name.view(), why);
    }
    return whyRefused(view_, group_, *group_.members.at(pod_.meta.uid));
  }

  void take(const GroupDecision& decision) {
    const MemberTrial& trial = decision.trial;
    finding_.fitting = trial.placed.size();
    finding_.message = decision.message;
    if (!decision.domain.nodes.empty())
      finding_.domain = group_.spec.topology_key.str() + "=" + decision.domain.value.str();
    const auto own = std::ranges::find_if(
        trial.placed, [&](const GroupMember& each) { return each.pod->meta.uid == pod_.meta.uid; });
    const Symbol node = own == trial.placed.end() ? Symbol() : view_.cache.nodeAt(own->node).name;
    switch (decision.outcome) {
      case GroupDecision::Outcome::kError:
        found_.refusal = decision.message;
        return;
      case GroupDecision::Outcome::kPlace:
        finding_.fits = true;
        inspectAfter(static_cast<std::size_t>(own - trial.placed.begin()), pod_, decision);
        if (!node.empty()) found_.chosen = node;
        return;
      case GroupDecision::Outcome::kPreempt:
        preempts(node, trial.victims);
        break;
      case GroupDecision::Outcome::kWaitForVictims:
        preempts(view_.nominator.nodeOf(pod_.meta.uid), {});
        break;
      case GroupDecision::Outcome::kOutOfSteps:  // an inspection has no limit
      case GroupDecision::Outcome::kUnschedulable:
        if (trial.rejected) inspectAfter(trial.placed_before, *trial.rejected->pod, decision);
        break;
    }
    found_.message = "pod group is unschedulable, " + decision.message;
  }

  void preempts(const Symbol& node, const std::vector<kubeapi::PodPtr>& victims) {
    finding_.fits = true;
    PreemptionFinding& preemption = found_.preemption.emplace();
    auto& candidate = preemption.candidates.emplace_back();
    preemption.chosen = candidate.node = node;
    for (const kubeapi::PodPtr& victim : victims)
      candidate.victims.push_back(kubeapi::objectKey(victim->meta));
  }

  // Repeats the first `count` placements of the decision.
  void inspectAfter(std::size_t count, const kubeapi::Pod& pod, const GroupDecision& decision) {
    Nominator others = view_.nominator;
    for (const GroupMember& member : waiting_) others.forget(member.pod->meta.uid);
    const ClusterView view{view_.cache, others,    view_.outcomes, view_.extenders,
                           nullptr,     view_.rng, view_.clock,    view_.avoided_by_all};
    Trial trial(view.cache);
    for (const GroupMember& member : std::span(decision.trial.placed).first(count))
      profile_.putOn(trial, member.pod, member.shape, member.node);
    const GroupAttempt attempt{decision.domain.nodes, pod.spec.priority};
    found_ = inspectDecision(view, profile_, pod, options_, &attempt);
    finding_.inspected = pod.meta.name;
  }

  const ClusterView& view_;
  ProfileRunner& profile_;
  const Group& group_;
  const kubeapi::Pod& pod_;
  const InspectOptions& options_;
  std::vector<GroupMember> waiting_;
  GroupFinding finding_;
  PodInspection found_;
};

}  // namespace

PodInspection inspectMember(const ClusterView& view, ProfileRunner& profile, Group group,
                            const kubeapi::Pod& pod, const InspectOptions& options) {
  if (!pod.spec.scheduling_gates.empty()) group.gated = 0;
  return MemberInspector(view, profile, group, pod, options).run();
}

}  // namespace stowage::scheduling
