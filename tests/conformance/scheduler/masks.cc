// Detects generated cases that cannot be compared, because Stowage deliberately deviates from
// kube-scheduler on them. tests/conformance/README.md lists the deviations.
#include <set>

#include "conformance/scheduler/comparison.h"

namespace stowage::conformance {
namespace {

using nlohmann::json;

// If a pod-level request has a fraction and a binary unit, such as 1.5Gi, kube-scheduler adds the
// overhead more than once.
bool hasPodLevelFraction(const json& pod) {
  const json::json_pointer memory("/spec/resources/requests/memory");
  if (!pod.contains(memory)) return false;
  const std::string amount = pod.at(memory).get<std::string>();
  return amount.find('.') != std::string::npos && amount.ends_with("i");
}

// One request this large can overflow kube-scheduler's sum of requests. Stowage's sums saturate.
bool hasHugeRequest(const json& pod) {
  const json::json_pointer containers("/spec/containers");
  if (!pod.contains(containers)) return false;
  for (const json& container : pod.at(containers)) {
    const json::json_pointer memory("/resources/requests/memory");
    if (container.contains(memory) && container.at(memory).get<std::string>().size() >= 18) {
      return true;
    }
  }
  return false;
}

// Returns whether the term's namespaceSelector would match a namespace without labels. Some
// kube-scheduler releases let such a selector match every namespace.
bool selectsUnlabelled(const json& term) {
  if (!term.contains("namespaceSelector")) return false;
  const json& selector = term["namespaceSelector"];
  if (selector.contains("matchLabels") && !selector["matchLabels"].empty()) return false;
  if (!selector.contains("matchExpressions") || selector["matchExpressions"].empty()) return false;
  for (const json& one : selector["matchExpressions"]) {
    if (one["operator"] != "DoesNotExist" && one["operator"] != "NotIn") return false;
  }
  return true;
}

bool hasTermForUnlabelled(const json& pod) {
  for (const char* kind : {"podAffinity", "podAntiAffinity"}) {
    const json::json_pointer at("/spec/affinity");
    if (!pod.contains(at / kind)) continue;
    for (const auto& [when, terms] : pod.at(at / kind).items()) {
      for (const json& term : terms) {
        const bool weighted = term.contains("podAffinityTerm");
        if (selectsUnlabelled(weighted ? term["podAffinityTerm"] : term)) return true;
      }
    }
  }
  return false;
}

// If two volumes of a pod refer to the same claim, kube-scheduler looks for two PersistentVolumes.
bool namesClaimTwice(const json& pod) {
  const json::json_pointer volumes("/spec/volumes");
  if (!pod.contains(volumes)) return false;
  std::set<std::string> claims;
  for (const json& volume : pod.at(volumes)) {
    if (!volume.contains("persistentVolumeClaim")) continue;
    if (!claims.insert(volume["persistentVolumeClaim"].value("claimName", "")).second) {
      return true;
    }
  }
  return false;
}

std::set<std::string> claimsOf(const json& pod) {
  std::set<std::string> claims;
  const json::json_pointer volumes("/spec/volumes");
  if (!pod.contains(volumes)) return claims;
  const std::string ns = pod["metadata"]["namespace"];
  for (const json& volume : pod.at(volumes)) {
    if (!volume.contains("persistentVolumeClaim")) continue;
    claims.insert(ns + "/" + volume["persistentVolumeClaim"].value("claimName", ""));
  }
  return claims;
}

// kube-scheduler forgets pods whose node does not exist, so it considers their ReadWriteOncePod
// claims free. Stowage does not.
bool usesClaimOfUnknownNode(const json& question, const json& pod) {
  const auto own = claimsOf(pod);
  if (own.empty()) return false;
  std::set<std::string> nodes;
  for (const json& node : question["nodes"]) nodes.insert(node["metadata"]["name"]);
  for (const json& placed : question["placed"]) {
    if (nodes.contains(placed["spec"].value("nodeName", ""))) continue;
    for (const std::string& claim : claimsOf(placed)) {
      if (own.contains(claim)) return true;
    }
  }
  return false;
}

bool isTerminating(const json& pod) { return pod["metadata"].contains("deletionTimestamp"); }

// Returns whether the constraint's selector is anything other than the empty selector, which
// matches all pods. matchLabelKeys is considered only if `label_keys` is true.
bool hasRequirements(const json& constraint, const json& pod, bool label_keys) {
  if (!constraint.contains("labelSelector")) return true;  // A missing selector matches no pod.
  const json& selector = constraint["labelSelector"];
  for (const char* part : {"matchLabels", "matchExpressions"}) {
    if (selector.contains(part) && !selector[part].empty()) return true;
  }
  if (!label_keys) return false;
  // A key adds a requirement only if the pod has that label.
  for (const json& key : constraint.value("matchLabelKeys", json::array())) {
    if (pod["metadata"].value("labels", json::object()).contains(key.get<std::string>()))
      return true;
  }
  return false;
}

// Topology spreading ignores terminating pods, and before 1.38 it counts no pods for an empty
// selector. However, kube-scheduler's preemption subtracts such pods from the counts when it
// removes them.
Mask::Scope spreadsByWhatIsNotCounted(const json& question, const json& pod,
                                      const kubeapi::SchedulerFeatures& features) {
  const json::json_pointer constraints("/spec/topologySpreadConstraints");
  bool hard = question.value("config", "").find("DoNotSchedule") != std::string::npos;
  const bool label_keys = question.value("featureGates", json::object())
                              .value("MatchLabelKeysInPodTopologySpread", true);
  if (pod.contains(constraints)) {
    for (const json& one : pod.at(constraints)) {
      if (one["whenUnsatisfiable"] != "DoNotSchedule") continue;
      hard = true;
      // kube-scheduler does count nominated pods for an empty selector, so the filter result can
      // differ as well as preemption.
      if (!features.spreads_by_empty_selectors && !hasRequirements(one, pod, label_keys))
        return Mask::Scope::kPod;
    }
  }
  if (!hard) return Mask::Scope::kNothing;
  for (const json& placed : question["placed"]) {
    const bool same = placed["metadata"]["namespace"] == pod["metadata"]["namespace"];
    if (same && isTerminating(placed)) return Mask::Scope::kPreemption;
  }
  return Mask::Scope::kNothing;
}

// Returns the pod's host ports as "ip/protocol/port".
std::set<std::string> hostPortsOf(const json& pod) {
  std::set<std::string> ports;
  for (const char* list : {"containers", "initContainers"}) {
    if (!pod["spec"].contains(list)) continue;
    for (const json& container : pod["spec"][list]) {
      if (!container.contains("ports")) continue;
      for (const json& port : container["ports"]) {
        if (!port.contains("hostPort")) continue;
        ports.insert(port.value("hostIP", "0.0.0.0") + "/" + port.value("protocol", "TCP") + "/" +
                     port["hostPort"].dump());
      }
    }
  }
  return ports;
}

// If two pods on a node use the same host port, kube-scheduler's preemption considers the port free
// as soon as one of them is removed.
bool wantsPortsWhereTwoHoldOne(const json& question, const json& pod) {
  if (hostPortsOf(pod).empty()) return false;
  std::set<std::string> held;
  for (const json& placed : question["placed"]) {
    for (const std::string& port : hostPortsOf(placed)) {
      if (!held.insert(placed["spec"].value("nodeName", "") + "/" + port).second) return true;
    }
  }
  return false;
}

bool isExclusive(const json& claim) {
  for (const json& mode : claim["spec"]["accessModes"]) {
    if (mode == "ReadWriteOncePod") return true;
  }
  return false;
}

// If two pods use a ReadWriteOncePod claim, kube-scheduler's preemption considers the claim free as
// soon as one of them is removed. It also mistakes a claim of the same name in another namespace
// for this claim.
bool exclusiveClaimHasOddUsers(const json& question, const json& pod) {
  if (!question.contains("persistentVolumeClaims")) return false;
  const std::string ns = pod["metadata"]["namespace"];
  const auto own = claimsOf(pod);
  std::set<std::string> exclusive;  // The names of the pod's ReadWriteOncePod claims.
  for (const json& claim : question["persistentVolumeClaims"]) {
    const std::string name = claim["metadata"]["name"];
    if (claim["metadata"]["namespace"] != ns || !own.contains(ns + "/" + name)) continue;
    if (isExclusive(claim)) exclusive.insert(name);
  }
  std::set<std::string> used;
  for (const json& placed : question["placed"]) {
    const bool elsewhere = placed["metadata"]["namespace"] != ns;
    for (const std::string& claim : claimsOf(placed)) {
      const std::string name = claim.substr(claim.find('/') + 1);
      if (!exclusive.contains(name)) continue;
      if (elsewhere || !used.insert(name).second) return true;
    }
  }
  return false;
}

bool hasRequiredTerms(const json& pod, std::initializer_list<const char*> kinds) {
  for (const char* kind : kinds) {
    const json::json_pointer terms = json::json_pointer("/spec/affinity") / kind /
                                     "requiredDuringSchedulingIgnoredDuringExecution";
    if (pod.contains(terms) && !pod.at(terms).empty()) return true;
  }
  return false;
}

// kube-scheduler ignores the anti-affinity of a nominated pod if the pending pod has no affinity
// terms of its own and matches no anti-affinity term of a running pod.
bool isKeptAwayByNominated(const json& question, const json& pod) {
  if (!question.contains("nominated")) return false;
  if (hasRequiredTerms(pod, {"podAffinity", "podAntiAffinity"})) return false;
  const auto priority = [](const json& of) { return of["spec"].value("priority", 0); };
  for (const json& nominated : question["nominated"]) {
    if (priority(nominated) < priority(pod)) continue;
    if (hasRequiredTerms(nominated, {"podAntiAffinity"})) return true;
  }
  return false;
}

}  // namespace

Mask maskOfCase(const json& question) {
  for (const char* list : {"placed", "pods", "nominated"}) {
    if (!question.contains(list)) continue;
    for (const json& pod : question[list]) {
      if (hasPodLevelFraction(pod)) {
        return {"pod-level request with a binary fraction", Mask::Scope::kPod};
      }
      if (hasHugeRequest(pod)) return {"requests whose sum wraps", Mask::Scope::kPod};
    }
  }
  return {};
}

Mask maskOfPod(const json& question, const json& pod, const kubeapi::SchedulerFeatures& features) {
  if (!features.replaces_namespace_selectors && hasTermForUnlabelled(pod)) {
    return {"namespaceSelector that matches no labels", Mask::Scope::kPod};
  }
  if (namesClaimTwice(pod)) return {"claim named twice", Mask::Scope::kPod};
  if (usesClaimOfUnknownNode(question, pod)) {
    return {"claim used on an unknown node", Mask::Scope::kPod};
  }
  if (isKeptAwayByNominated(question, pod)) {
    return {"anti-affinity of a nominated pod", Mask::Scope::kPod};
  }
  // A deviation that skips the whole pod takes precedence over one that skips only preemption.
  const Mask spreading{"spreading beside pods that never count",
                       spreadsByWhatIsNotCounted(question, pod, features)};
  if (spreading.scope == Mask::Scope::kPod) return spreading;
  if (exclusiveClaimHasOddUsers(question, pod)) {
    return {"users of an exclusive claim", Mask::Scope::kPreemption};
  }
  if (wantsPortsWhereTwoHoldOne(question, pod)) {
    return {"a host port held twice", Mask::Scope::kPreemption};
  }
  return spreading.scope == Mask::Scope::kNothing ? Mask{} : spreading;
}

}  // namespace stowage::conformance
