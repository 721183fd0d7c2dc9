#include "statefulgroup/reconcile/pinned_services.h"

#include <algorithm>
#include <optional>

#include "statefulgroup/json_value.h"
#include "statefulgroup/labels.h"
#include "statefulgroup/plan/ownership.h"
#include "statefulgroup/plan/roles.h"
#include "statefulgroup/reconcile/actions/action_result.h"

namespace stowage::statefulgroup {

namespace {

// If the successor comes later, its clients lose up to this time, because kube-proxy applies the
// empty Service that much later and then waits for a second.
constexpr base::Duration kWaitForSuccessor = std::chrono::milliseconds(500);

std::optional<int> selectedOrdinal(const kubeapi::OwnedService& service) {
  const auto spec = parseJson(service.spec.text);
  const Json* selector = spec ? memberOf(*spec, "selector") : nullptr;
  return selector == nullptr ? std::nullopt
                             : parseIndex(textOf(*selector, std::string(kOrdinalLabel)));
}

// A member that has failed, or whose agent does not answer, has not stepped down.
bool hasSteppedDown(const Member& member, const Symbol& role) {
  return isSwitchingOver(member) && member.agent.switchover->role == role &&
         member.agent.role_reported && member.agent.role.error.empty() &&
         (member.agent.role.role != role || member.agent.deposed);
}

// Returns the ordinal that the role's Service is to select, if any. Only an operator that has seen
// the former leader with its label pins the Service, so a new operator restores the role.
std::optional<int> ordinalToSelect(const GroupContext& context, const ShardView& shard,
                                   const Symbol& role, bool is_pinned, ResultBuilder& result) {
  const kubeapi::group::Spec& spec = context.group.spec;
  const std::string service = context.names.roleService(shard.index, role.view());
  auto& stepped_down = context.memory.stepped_down;
  const auto former = std::ranges::find_if(
      shard.members, [&](const Member& member) { return hasSteppedDown(member, role); });
  if (former == shard.members.end() || modeOf(context.group) != GroupMode::kRunning ||
      spec.role_probe.source != kubeapi::group::RoleSource::kHttp) {
    if (!is_pinned) stepped_down.erase(service);
    return std::nullopt;
  }
  if (labelledRole(*former) == role) stepped_down.try_emplace(service, context.now);
  const auto since = stepped_down.find(service);
  if (since == stepped_down.end()) return std::nullopt;
  const base::Duration left = since->second + kWaitForSuccessor - context.now;
  const bool is_in_time = left > base::Duration::zero() && left <= kWaitForSuccessor;
  // This member gets the label. Unlike an eviction, that does not wait for a higher term.
  const auto successor = std::ranges::find_if(shard.members, [&](const Member& member) {
    return member.agent.role.role == role && !member.agent.deposed && hasUndeletedPod(member);
  });
  if (successor != shard.members.end()) {
    const bool needs_pin = labelledRole(*successor) != role && (is_in_time || is_pinned);
    return needs_pin ? std::optional(successor->replica.ordinal) : std::nullopt;
  }
  // A former leader without any role is restarting its database, which takes longer.
  if (!is_in_time || former->agent.role.role.empty()) return std::nullopt;
  result.requeueAfter(left);
  return former->replica.ordinal;
}

// In a paused group, the operator only undoes what a switchover has left behind.
bool mayChange(const GroupContext& context, const ShardView& shard, const std::string& service) {
  return modeOf(context.group) != GroupMode::kPaused ||
         context.memory.stepped_down.contains(service) ||
         std::ranges::any_of(shard.members, isSwitchingOver);
}

Answer setSelector(const GroupContext& context, const kubeapi::OwnedService& service,
                   const Symbol& role, std::optional<int> ordinal) {
  const Json selector = {{kRoleLabel, ordinal ? Json() : Json(role.view())},
                         {kOrdinalLabel, ordinal ? Json(std::to_string(*ordinal)) : Json()}};
  return context.writes.patch(Resource::kServices, service.meta.name.str(), {service.meta.uid, {}},
                              Json{{"spec", {{"selector", selector}}}}.dump());
}

}  // namespace

PinnedServices pinServices(const GroupContext& context, const std::vector<ShardView>& shards,
                           ResultBuilder& result) {
  PinnedServices pinned;
  const auto& services = context.observed.services;
  for (const ShardView& shard : shards) {
    for (const Symbol& role : context.group.spec.services.client.roles) {
      const std::string name = context.names.roleService(shard.index, role.view());
      const auto service = std::ranges::find_if(services, [&](const auto& one) {
        return one->meta.name.view() == name &&
               (isOwnedBy(one->meta, context.group) || isOrphanOf(one->meta, context.group));
      });
      if (service == services.end() || !mayChange(context, shard, name)) continue;
      std::optional<int> selected = selectedOrdinal(**service);
      const auto wanted = ordinalToSelect(context, shard, role, selected.has_value(), result);
      if (wanted != selected) {
        const Answer answer = setSelector(context, **service, role, wanted);
        if (!answer.ok() && selected) result.fail(answer, "writing Service " + name);
        // A write without an answer may have taken effect.
        if (answer.ok() || (!selected && !isRefused(answer))) selected = wanted;
      }
      if (selected) pinned.emplace(name, Replica{shard.index, *selected});
    }
  }
  return pinned;
}

bool waitsForServices(const Action& action, const PinnedServices& pinned) {
  const auto* removal = std::get_if<RemovePod>(&action.step);
  const auto* change = std::get_if<ChangePod>(&action.step);
  const bool disrupts =
      (removal != nullptr && removal->voluntary) || (change != nullptr && change->voluntary);
  const Replica replica = replicaOf(action);
  return std::ranges::any_of(pinned, [&](const auto& service) {
    return disrupts
               ? service.second.shard == replica.shard
               : service.second == replica && std::holds_alternative<CreateMember>(action.step);
  });
}

}  // namespace stowage::statefulgroup
