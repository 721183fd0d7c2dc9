// Observed: everything that the caches show of one group when a reconcile begins. Plain values; the
// objects are shared and never change.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/clock.h"
#include "kubeapi/controller_revision.h"
#include "kubeapi/owned_service.h"
#include "kubeapi/policy.h"
#include "kubeapi/storage.h"
#include "kubeapi/stowage/member_pod.h"
#include "kubeapi/stowage/stateful_group.h"

namespace stowage::statefulgroup {

using base::Symbol;
using base::WallTime;

struct ObservedNode {
  enum class State : std::uint8_t {
    kReady,
    kSilent,  // Ready is False or Unknown: it may run its pods all the same
    kFenced,  // not ready, and tainted node.kubernetes.io/out-of-service: its pods do not run
    kGone,    // no such node
  } state = State::kReady;
  std::optional<WallTime> since;    // of the condition; absent for kReady and kGone
  kubeapi::Labels labels;           // for its failure domains; none for kGone
  bool unschedulable = false;       // cordoned
  bool marked_for_removal = false;  // by a taint of an autoscaler

  // Its pods are about to be evicted.
  [[nodiscard]] bool isDraining() const { return unschedulable || marked_for_removal; }
};

// The role that a pod reported.
struct ObservedRole {
  Symbol role;
  std::int64_t term = 0;     // 0: it tells none
  bool unanswered = false;   // every probe of this operator has failed, up to the threshold
  std::string error = {};    // why probes fail, once they have reached the threshold
  bool unreachable = false;  // that error is no answer of the agent
  bool cut_off = false;      // and no other agent of the shard has answered meanwhile
};

struct Observed {
  kubeapi::StatefulGroupPtr group;
  std::vector<kubeapi::MemberPodPtr> pods;                // with a label of the group's name
  std::vector<kubeapi::PersistentVolumeClaimPtr> claims;  // with a label of the group's name
  std::vector<kubeapi::PodDisruptionBudgetPtr> budgets;   // all of the namespace
  std::vector<kubeapi::OwnedServicePtr> services;         // with a label of the group's name
  std::vector<kubeapi::ControllerRevisionPtr> revisions;  // with a label of the group's name
  std::map<Symbol, ObservedNode> nodes;                   // of the pods, by name
  std::map<Symbol, ObservedRole> roles;                   // by pod uid
  // How many domains the nodes of the cluster have by each topology key of the spec, counted up to
  // what a shard can use; empty: not known.
  std::map<Symbol, int> domains;
  // Whether a node has that value of label kubernetes.io/hostname, which may differ from its name.
  // Empty: not known.
  std::function<bool(const std::string& host)> is_host;
  // Since when this operator acts on groups; absent: for long.
  std::optional<WallTime> operated_since;
  // The schedulerName of members whose template has none.
  std::string scheduler = "stowage-scheduler";
  // The default image of stowage-agent, and whose tokens that agent accepts ("NAMESPACE:NAME";
  // empty: not known, or the group has no such agent).
  std::string agent_image = "stowage";
  std::string operator_account;
};

// The source of what reconciles observe.
class GroupView {
 public:
  virtual ~GroupView() = default;
  // nullopt: there is no such group.
  [[nodiscard]] virtual std::optional<Observed> observe(const std::string& ns,
                                                        const std::string& name) const = 0;
};

}  // namespace stowage::statefulgroup
