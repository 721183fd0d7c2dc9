// Explanation: why a pod is on its node, or why no node takes it, and the changes that
// would place it. Text and JSON are written from it (explanation_json.h). A plain value.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/symbols.h"
#include "scheduling/framework/inspection.h"
#include "scheduling/watched_resources.h"
#include "snapshot/input_report.h"

namespace stowage::explain {

using base::Symbol;

enum class Outcome : std::uint8_t {
  kPlaced,       // The pod is bound to a node.
  kFits,         // The pod is not bound yet, but fits on a node now.
  kPreempts,     // The pod fits once pods of lower priority have been evicted.
  kFitsNowhere,  // The pod fits on no node.
  kGated,        // Schedulers ignore the pod because it has scheduling gates.
  kNoScheduler,  // Its scheduler seems to be absent, or cannot allocate its devices.
  kEnded,        // The pod has finished, or is being deleted.
};
std::string_view nameOf(Outcome outcome);  // Returns a name such as "FitsNowhere".

using scheduling::ReasonCode;
using Shortage = scheduling::ResourceFact;

// One of the nodes of a ReasonGroup that come closest to fitting the pod, and what it lacks.
struct NearMiss {
  Symbol node;
  std::vector<Shortage> lacks;
  std::string detail;  // For example "dedicated=gpu:NoSchedule" or "3500m of 4 cpu free".
  std::vector<scheduling::DeviceFact> devices = {};
};

// The nodes that a plugin rejects for the same reasons.
struct ReasonGroup {
  std::string plugin;
  std::vector<std::string> reasons;  // They have the same wording as in kube-scheduler.
  ReasonCode code = ReasonCode::kOther;
  std::size_t nodes = 0;
  std::vector<NearMiss> nearest;  // Only a few nodes, with the closest to fitting first.
};

// How much of one resource is free on the nodes whose taints, labels and ports suit the pod.
struct FreeCapacity {
  Symbol resource;
  std::int64_t asked = 0;
  std::int64_t largest = 0;  // The largest amount that is free on a single node.
  Symbol largest_on;
  std::int64_t sum = 0;
  std::size_t nodes = 0;         // The number of nodes on which any amount is free.
  std::int64_t allocatable = 0;  // The allocatable amount of the largest node.
};

// What a step changes: the pod's spec, an existing node, or other objects of the cluster.
enum class Subject : std::uint8_t { kPod, kNode, kCluster };
std::string_view nameOf(Subject subject);  // Returns a name such as "pod".

struct Step {
  Subject subject = Subject::kPod;
  std::string text;     // For example "lower the cpu request of container main from 4 to 3".
  std::string command;  // The text of a shell::Command for this step. It may be empty.
};

// Changes that together make the pod fit. They have been tested in a simulation.
struct Proposal {
  std::vector<Step> steps;
  Symbol node;  // The node on which the pod fits after the steps.
  // The steps as changes of API objects, in the order in which they were applied.
  std::vector<scheduling::ResourceChange> changes;
};

// Says whether preemption, an autoscaler or a larger quota would place the unchanged pod, and why.
struct HelpVerdict {
  bool helps = false;
  std::string text;
};

struct ScoredNode {
  Symbol node;
  std::int64_t total = 0;
  // The normalised score of each plugin times its weight, in the order of Explanation::scores.
  std::vector<std::int64_t> points;
};

struct ScorePart {
  std::string plugin;
  std::int64_t weight = 1;
};

// What an answer is based on.
struct InputSummary {
  std::string source;  // For example "context prod". It is empty if it is unknown.
  std::size_t nodes = 0;
  std::size_t pods = 0;
  std::vector<snapshot::MissingInput> missing;
};

struct Explanation {
  Symbol ns;
  Symbol pod;
  Symbol scheduler;  // The pod's spec.schedulerName.
  // Names the scheduler that was simulated. It is empty if that is the pod's own scheduler.
  std::string judged_by;
  Outcome outcome = Outcome::kFitsNowhere;
  Symbol node;  // The node to which the pod is bound, or on which it would fit.
  std::string sentence;
  // If the user named a workload, this sentence says which of its pods is explained.
  std::string selected;
  std::optional<InputSummary> input;  // It is absent if the origin of the objects is unknown.
  // These two are copied from scheduling::PodInspection. They become notes, and are not in the
  // JSON.
  std::string device_error;
  bool frees_claims = false;
  std::vector<std::string> notes;  // Additional remarks, as whole sentences.

  // It is set if the pod is scheduled together with a gang. Here, `inspected` has the form
  // NAMESPACE/NAME. `min_count` is 0 if the PodGroup is missing.
  std::optional<scheduling::GangFinding> gang;

  std::vector<Proposal> proposals;  // The least harmful one comes first.
  std::vector<scheduling::NodeFinding> nodes;
  std::vector<ReasonGroup> groups;  // The group with the most nodes comes first.
  std::vector<FreeCapacity> free_capacity;
  std::string message;  // The message that the simulated scheduler gives.

  std::optional<HelpVerdict> preemption;
  std::optional<HelpVerdict> autoscaler;
  std::optional<HelpVerdict> quota;

  std::vector<ScorePart> scores;
  std::vector<ScoredNode> ranking;  // The best few nodes in order, and the pod's own node.
};

}  // namespace stowage::explain
