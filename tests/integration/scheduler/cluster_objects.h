// Helpers for integration tests that build nodes and pods, and read objects and the audit log.
#pragma once

#include <map>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "testing/controlplane/control_plane.h"

namespace stowage::testing {

using Json = nlohmann::json;

Json nodeManifest(const std::string& name, const std::string& cpu, const std::string& memory,
                  const std::string& pods = "110");
Json podManifest(const std::string& ns, const std::string& name, const std::string& scheduler,
                 const std::string& cpu, const std::string& memory);

// A configuration that scores only by topology spread, with kube-scheduler's default constraints.
// If pods end up on different nodes, no other plugin can be the cause.
inline constexpr const char* kOnlySpreadingScores = R"(apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
profiles:
- schedulerName: stowage-scheduler
  plugins:
    score:
      disabled: [{name: "*"}]
      enabled: [{name: PodTopologySpread, weight: 2}]
)";

// Creates all objects with one call of `kubectl create`. An error is a fatal test failure.
void createAll(ControlPlane& cluster, const std::vector<Json>& objects);
void deleteNodes(ControlPlane& cluster);
// Deletes objects that a controller recreates, and waits until their UIDs are gone. kubectl's own
// wait can mistake the replacement for the deleted object, and then never ends.
void deleteByUid(ControlPlane& cluster, const std::string& ns, const std::string& kind,
                 const std::vector<std::string>& names);
// Returns a token that may read /metrics, /configz, /statusz and /flagz.
std::string metricsToken(ControlPlane& cluster, const std::string& ns);

// Returns the parsed output of `kubectl get -o json`. If the object does not exist, the result is
// not a JSON object.
Json getObject(ControlPlane& cluster, const std::vector<std::string>& what);
std::vector<Json> listObjects(ControlPlane& cluster, const std::vector<std::string>& what);

// Counts the bound pods of a namespace.
std::size_t boundPods(ControlPlane& cluster, const std::string& ns);
// Counts the namespace's pods on each node. Nodes without such pods are omitted.
std::map<std::string, int> podsPerNode(ControlPlane& cluster, const std::string& ns);
// Returns the pod's PodScheduled condition, or null.
Json scheduledCondition(ControlPlane& cluster, const std::string& ns, const std::string& pod);
// Returns the pod's events that have the given reason.
std::vector<Json> podEvents(ControlPlane& cluster, const std::string& ns, const std::string& pod,
                            const std::string& reason);

// Counts the binding requests for one pod in the audit log, by result.
struct BindingRecord {
  int succeeded = 0;  // The response was 2xx.
  int conflicts = 0;  // The response was 409, because the pod was already bound.
  // The client disconnected before the response, so the binding may or may not have been stored.
  int cut_off = 0;
};
// Returns the records of all pods, keyed by "namespace/name".
std::map<std::string, BindingRecord> bindingRecords(ControlPlane& cluster);

// Returns the current size of the audit log. Pass it as `mark` to read only later entries.
std::size_t auditMark(ControlPlane& cluster);
// Returns the user's requests that got a 401 or 403 since `mark` in the audit log.
std::vector<std::string> refusedRequests(ControlPlane& cluster, const std::string& user,
                                         std::size_t mark);
// A successful write to a pod. podWrites() returns one user's writes since `mark` in the audit log,
// in the order of the server's responses.
struct PodWrite {
  std::string verb;         // "create", "patch" or "delete"
  std::string subresource;  // "status", "binding" or ""
  std::string pod;
  Json body;  // The request body of a status patch, or null if the audit log omits the body.
};
std::vector<PodWrite> podWrites(ControlPlane& cluster, const std::string& user,
                                const std::string& ns, std::size_t mark);
// A binding or deletion of a pod. placements() returns all bindings and deletions since `mark` in
// the audit log, in the order of the responses. The times come from the API server's clock, in
// microseconds since the epoch.
struct Placement {
  std::string user;
  std::string pod;   // "ns/name"
  std::string node;  // Empty for a deletion.
  std::int64_t asked_us = 0;
  std::int64_t answered_us = 0;
};
std::vector<Placement> placements(ControlPlane& cluster, std::size_t mark);
// Describes each node whose pods request more CPU, memory or pods than the node can allocate.
std::vector<std::string> overcommittedNodes(ControlPlane& cluster);

}  // namespace stowage::testing
