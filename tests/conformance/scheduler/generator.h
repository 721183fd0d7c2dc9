// Generates random clusters and pods as JSON, in the form that an API server would store. It uses
// few names and labels, so that selectors often match. Requests are close to the free capacity, so
// that small errors change the verdict. The same seed, index and options give the same case. Not
// thread safe.
#pragma once

#include <cstdint>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "conformance/scheduler/dice.h"
#include "kubeapi/scheduler_features.h"

namespace stowage::conformance {

using nlohmann::json;

// Each option allows the generator to use one plugin or field. Unsupported features are left off,
// so the comparison never has to skip a case because of them.
struct GeneratorOptions {
  bool node_name = false;          // NodeName: pending pods that set nodeName
  bool pod_affinity = false;       // InterPodAffinity
  bool topology_spread = false;    // PodTopologySpread
  bool default_spreading = false;  // Default constraints from Services and controllers
  bool added_affinity = false;     // NodeAffinityArgs.addedAffinity
  bool balanced_allocation = false;
  bool requested_to_capacity_ratio = false;
  bool image_locality = false;
  bool declared_features = false;
  bool pod_level_resources = false;
  bool volumes = false;  // VolumeRestrictions, NodeVolumeLimits, VolumeBinding, VolumeZone
  bool nominated = false;
  bool preemption = false;
  kubeapi::SchedulerFeatures features;  // The features of the reference kube-scheduler.
};
// Returns the options for everything that Stowage supports, given kube-scheduler's features.
GeneratorOptions builtFeatures(const kubeapi::SchedulerFeatures& features);
// Returns the filter plugins that must reject some nodes in cases generated with these options.
std::vector<std::string> filtersThatMustSayNo(const GeneratorOptions& options);

// Generates one test case as input for the oracle, the Go program that runs kube-scheduler's code.
// oracle/scheduler/question.go describes the fields, such as "config", "nodes" and "pods".
json makeCase(std::uint64_t seed, std::uint64_t index, GeneratorOptions options);

}  // namespace stowage::conformance
