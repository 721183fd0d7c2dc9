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
  kPlaced,       // it has a node
  kFits,         // it has none yet, and a node takes it now
  kPreempts,     // a node takes it once pods of lower priority have been evicted
  kFitsNowhere,  // no node takes it
  kGated,        // its scheduling gates keep schedulers away
  kNoScheduler,  // no scheduler seems to answer to its spec.schedulerName, or it may not
  kEnded,        // it has finished, or is being deleted
};
std::string_view nameOf(Outcome outcome);  // "FitsNowhere"

using scheduling::ReasonCode;
using Shortage = scheduling::ResourceFact;

// A node that fails for the reason of its group, and by how much.
struct NearMiss {
  Symbol node;
  std::vector<Shortage> lacks;
  std::string detail;  // "dedicated=gpu:NoSchedule", "3500m of 4 cpu free"
  std::vector<scheduling::DeviceFact> devices = {};
};

// The nodes that a plugin rejects for the same reasons.
struct ReasonGroup {
  std::string plugin;
  std::vector<std::string> reasons;  // in kube-scheduler's words
  ReasonCode code = ReasonCode::kOther;
  std::size_t nodes = 0;
  std::vector<NearMiss> nearest;  // nearest first, not all of them
};

// Of the nodes whose taints, labels and ports suit the pod.
struct ResourceRoom {
  Symbol resource;
  std::int64_t asked = 0;
  std::int64_t largest = 0;  // free on one node
  Symbol largest_on;
  std::int64_t sum = 0;
  std::size_t nodes = 0;         // that have any of it free
  std::int64_t allocatable = 0;  // of the largest node
};

// What is changed: the pod's spec, a node that is there, or what the cluster consists of.
enum class Subject : std::uint8_t { kPod, kNode, kCluster };
std::string_view nameOf(Subject subject);  // "pod"

struct Step {
  Subject subject = Subject::kPod;
  std::string text;     // "lower the cpu request of container main from 4 to 3500m"
  std::string command;  // that does it; empty: no single command does
};

// Changes that together let a node take the pod. Tried in memory.
struct Proposal {
  std::vector<Step> steps;
  Symbol node;  // that then takes it
  // The same as changes of objects, in order.
  std::vector<scheduling::ResourceChange> changes;
};

// Whether something could place the pod without a change of it, and why (not).
struct Help {
  bool helps = false;
  std::string text;
};

struct ScoredNode {
  Symbol node;
  std::int64_t total = 0;
  std::vector<std::int64_t> points;  // normalised * weight, in the order of Explanation::scores
};

struct ScorePart {
  std::string plugin;
  std::int64_t weight = 1;
};

// What an answer is based on.
struct InputSummary {
  std::string source;  // "context prod"; empty: not known
  std::size_t nodes = 0;
  std::size_t pods = 0;
  std::vector<snapshot::MissingInput> missing;
};

struct Explanation {
  Symbol ns;
  Symbol pod;
  Symbol scheduler;       // spec.schedulerName
  std::string judged_by;  // whose rules these answers follow, when they are not that scheduler's
  Outcome outcome = Outcome::kFitsNowhere;
  Symbol node;  // that has the pod, or would take it
  std::string sentence;
  std::string selected;               // which pod of a workload this is; empty: the pod was named
  std::optional<InputSummary> input;  // nullopt: not known
  // As in scheduling::PodInspection. They become notes, and are not part of the JSON.
  std::string device_error;
  bool frees_claims = false;
  std::vector<std::string> notes;  // what else one should know, a sentence each

  // Of a pod that is decided with its gang. `inspected` is "namespace/name" here, and `min_count`
  // is 0 without the PodGroup.
  std::optional<scheduling::GangFinding> gang;

  std::vector<Proposal> proposals;  // least harmful first
  std::vector<scheduling::NodeFinding> nodes;
  std::vector<ReasonGroup> groups;  // largest first
  std::vector<ResourceRoom> room;
  std::string message;  // the scheduler's own text

  std::optional<Help> preemption;
  std::optional<Help> autoscaler;
  std::optional<Help> quota;

  std::vector<ScorePart> scores;
  std::vector<ScoredNode> ranking;  // best first, not all; with the pod's own node
};

}  // namespace stowage::explain
