#include "scheduling/report/inspect_member.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <utility>

#include "scheduling/algorithm/gangs/decide_gang.h"
#include "scheduling/algorithm/gangs/gang_checks.h"
#include "scheduling/cache/trial.h"

namespace stowage::scheduling {
namespace {

class MemberInspector {
 public:
  MemberInspector(const ClusterView& view, ProfileRunner& profile, const Gang& gang,
                  const kubeapi::Pod& pod, const InspectOptions& options)
      : view_(view), profile_(profile), gang_(gang), pod_(pod), options_(options) {
    finding_.name = gang.key.name;
    finding_.members = gang.members.size();
    finding_.min_count = gang.known() ? minimumOf(gang) : 0;
    for (const auto& [uid, member] : gang.members) {
      if (view.cache.find(uid) != nullptr) {
        ++finding_.placed;
      } else if (uid == pod.meta.uid) {
        waiting_.push_back({std::make_shared<const kubeapi::Pod>(pod)});
      } else if (gang.gated == 0 || member->spec.scheduling_gates.empty()) {
        waiting_.push_back({member});
      }
    }
  }

  PodInspection run() && {
    found_.message = finding_.message = whyIncomplete(view_.cache.gangs(), gang_);
    finding_.complete = finding_.message.empty();
    if (finding_.complete) found_.refusal = finding_.message = refusal();
    if (finding_.message.empty()) {
      for (GangMember& member : waiting_) member.shape = profile_.acquireShape(*member.pod);
      GangProgress progress;
      take(decideGang(view_, profile_, gang_, waiting_, progress));
      if (!finding_.fits && !gang_.spec.topology_key.empty()) countWithoutTopology();
      for (const GangMember& member : waiting_) profile_.shapes().release(member.shape);
    }
    found_.gang = std::move(finding_);
    return std::move(found_);
  }

 private:
  [[nodiscard]] std::string refusal() const {
    for (const GangMember& member : waiting_) {
      if (const std::string why = whyPodRefused(profile_, *member.pod); !why.empty())
        return fmt::format("pod {} of the pod group: {}", member.pod->meta.name.view(), why);
    }
    return whyRefused(view_, gang_, *gang_.members.at(pod_.meta.uid));
  }

  void take(const GangDecision& decision) {
    const MemberTrial& trial = decision.trial;
    finding_.fitting = trial.placed.size();
    finding_.message = decision.message;
    if (!decision.domain.nodes.empty() && !gang_.spec.topology_key.empty())
      finding_.domain = gang_.spec.topology_key.str() + "=" + decision.domain.value.str();
    const auto own = std::ranges::find_if(
        trial.placed, [&](const GangMember& each) { return each.pod->meta.uid == pod_.meta.uid; });
    const Symbol node = own == trial.placed.end() ? Symbol() : view_.cache.nodeAt(own->node).name;
    switch (decision.outcome) {
      case GangDecision::Outcome::kError:
        found_.refusal = decision.message;
        return;
      case GangDecision::Outcome::kPlace:
        finding_.fits = true;
        inspectAfter(static_cast<std::size_t>(own - trial.placed.begin()), pod_, decision);
        if (!node.empty()) found_.chosen = node;
        return;
      case GangDecision::Outcome::kPreempt:
        preempts(node, trial.victims);
        break;
      case GangDecision::Outcome::kWaitForVictims:
        preempts(view_.nominator.nodeOf(pod_.meta.uid), {});
        break;
      case GangDecision::Outcome::kOutOfSteps:  // An inspection has no work budget to run out of.
      case GangDecision::Outcome::kUnschedulable:
        if (trial.rejected) inspectAfter(trial.placed_before, *trial.rejected->pod, decision);
        break;
    }
    found_.message = "pod group is unschedulable, " + decision.message;
  }

  void countWithoutTopology() {
    Gang anywhere = gang_;
    anywhere.spec = {.rules = gang_.spec.rules};
    ClusterView view = view_;
    view.preemption = nullptr;
    GangProgress progress;
    finding_.fitting_anywhere =
        decideGang(view, profile_, anywhere, waiting_, progress).trial.placed.size();
  }

  void preempts(const Symbol& node, const std::vector<kubeapi::PodPtr>& victims) {
    finding_.fits = true;
    PreemptionFinding& preemption = found_.preemption.emplace();
    auto& candidate = preemption.candidates.emplace_back();
    preemption.chosen = candidate.node = node;
    for (const kubeapi::PodPtr& victim : victims)
      candidate.victims.push_back(kubeapi::objectKey(victim->meta));
  }

  // Inspects `pod` after tentatively repeating the first `count` placements of the decision.
  void inspectAfter(std::size_t count, const kubeapi::Pod& pod, const GangDecision& decision) {
    Nominator others = view_.nominator;
    for (const GangMember& member : waiting_) others.forget(member.pod->meta.uid);
    const ClusterView view{view_.cache, others,    view_.outcomes, view_.extenders,
                           nullptr,     view_.rng, view_.clock,    view_.avoided_by_all};
    Trial trial(view.cache);
    for (const GangMember& member : std::span(decision.trial.placed).first(count))
      profile_.putOn(trial, member.pod, member.shape, member.node);
    const GangAttempt attempt{
        .domain = decision.domain.nodes, .priority = pod.spec.priority, .gang = &gang_};
    found_ = inspectDecision(view, profile_, pod, options_, &attempt);
    finding_.inspected = pod.meta.name;
  }

  const ClusterView& view_;
  ProfileRunner& profile_;
  const Gang& gang_;
  const kubeapi::Pod& pod_;
  const InspectOptions& options_;
  std::vector<GangMember> waiting_;
  GangFinding finding_;
  PodInspection found_;
};

}  // namespace

PodInspection inspectMember(const ClusterView& view, ProfileRunner& profile, Gang gang,
                            const kubeapi::Pod& pod, const InspectOptions& options) {
  if (!pod.spec.scheduling_gates.empty()) gang.gated = 0;
  return MemberInspector(view, profile, gang, pod, options).run();
}

}  // namespace stowage::scheduling
