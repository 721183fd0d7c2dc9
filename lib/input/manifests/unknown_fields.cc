#include "input/manifests/unknown_fields.h"

#include <fmt/format.h>

#include <string_view>

namespace stowage::input {
namespace {

// Each name has a space on both sides, so that a search for " name " matches only whole names.
constexpr std::string_view kPodSpecFields =
    " activeDeadlineSeconds affinity automountServiceAccountToken containers dnsConfig dnsPolicy"
    " enableServiceLinks ephemeralContainers evictionResponders hostAliases hostIPC hostNetwork"
    " hostPID hostUsers hostname hostnameOverride imagePullSecrets initContainers nodeName"
    " nodeSelector os overhead preemptionPolicy priority priorityClassName readinessGates"
    " resourceClaims resources restartPolicy runtimeClassName schedulerName schedulingGates"
    " schedulingGroup securityContext serviceAccount serviceAccountName setHostnameAsFQDN"
    " shareProcessNamespace subdomain terminationGracePeriodSeconds tolerations"
    " topologySpreadConstraints volumes ";
constexpr std::string_view kContainerFields =
    " args command env envFrom image imagePullPolicy lifecycle livenessProbe name ports"
    " readinessProbe resizePolicy resources restartPolicy restartPolicyRules securityContext"
    " startupProbe stdin stdinOnce terminationMessagePath terminationMessagePolicy tty"
    " volumeDevices volumeMounts workingDir ";
constexpr std::string_view kResourcesFields = " claims limits requests ";
constexpr std::string_view kAffinityFields = " nodeAffinity podAffinity podAntiAffinity ";
constexpr std::string_view kAffinityRuleFields =
    " preferredDuringSchedulingIgnoredDuringExecution"
    " requiredDuringSchedulingIgnoredDuringExecution ";
constexpr std::string_view kControllerFields =
    " activeDeadlineSeconds backoffLimit backoffLimitPerIndex completionMode completions managedBy"
    " manualSelector maxFailedIndexes minReadySeconds ordinals parallelism paused"
    " persistentVolumeClaimRetentionPolicy podFailurePolicy podManagementPolicy"
    " podReplacementPolicy progressDeadlineSeconds replicas revisionHistoryLimit scheduling"
    " selector serviceName strategy successPolicy suspend template ttlSecondsAfterFinished"
    " updateStrategy volumeClaimTemplates ";

void addUnknownFields(const JsonField& object, std::string_view known, const std::string& path,
                      std::vector<std::string>& unknown) {
  for (const auto& [name, value] : object.members()) {
    if (known.find(" " + name + " ") == std::string_view::npos) unknown.push_back(path + name);
  }
}

}  // namespace

std::vector<std::string> unknownPodFields(const JsonField& pod_spec) {
  std::vector<std::string> unknown;
  addUnknownFields(pod_spec, kPodSpecFields, "", unknown);
  addUnknownFields(pod_spec["resources"], kResourcesFields, "resources.", unknown);
  addUnknownFields(pod_spec["affinity"], kAffinityFields, "affinity.", unknown);
  for (const auto& [name, rules] : pod_spec["affinity"].members())
    addUnknownFields(rules, kAffinityRuleFields, "affinity." + name + ".", unknown);
  for (const char* list : {"containers", "initContainers"}) {
    std::size_t index = 0;
    for (const JsonField& container : pod_spec[list].items()) {
      const std::string path = fmt::format("{}[{}].", list, index++);
      addUnknownFields(container, kContainerFields, path, unknown);
      addUnknownFields(container["resources"], kResourcesFields, path + "resources.", unknown);
    }
  }
  return unknown;
}

std::vector<std::string> unknownControllerFields(const JsonField& spec) {
  std::vector<std::string> unknown;
  addUnknownFields(spec, kControllerFields, "spec.", unknown);
  addUnknownFields(spec["template"], " metadata spec ", "spec.template.", unknown);
  return unknown;
}

}  // namespace stowage::input
