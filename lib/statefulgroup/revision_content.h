// RevisionContent: a revision's data, read. Private to lib/statefulgroup: renderers look into it.
// Immutable once made.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "kubeapi/stowage/stateful_group.h"
#include "statefulgroup/json_value.h"

namespace stowage::statefulgroup {

struct RevisionContent {
  std::string data;  // canonical
  int render_version = 0;
  Json pod_template;            // an object with an object `spec`
  std::vector<Json> overrides;  // objects with a text `shards`
  std::vector<std::string> claims;
  // Domains that have a rule.
  std::vector<kubeapi::group::FailureDomain> failure_domains;
  std::optional<kubeapi::group::ExclusiveTopology> exclusive;
  kubeapi::group::LeaderSpread leader_spread = kubeapi::group::LeaderSpread::kOff;
  std::string restart_time;      // empty: none
  Json agent = Json::object();   // spec.agent
  std::optional<Json> pre_stop;  // an object: what the preStop hook needs to know
  std::string agent_image;       // pinned; empty: none
};

// The topology as revision data has it, without what makes no rule; null when nothing is left.
Json topologyData(const kubeapi::group::Topology& topology);

// The members of `agent` that are hooks, as an object.
Json hooksOfAgent(const Json& agent);
// The container that `agent` names, else the first one; nullptr: there is none.
const Json* containerOfCommands(const Json& pod_spec, const Json& agent);

base::Result<RevisionContent> readRevisionData(std::string_view data);

}  // namespace stowage::statefulgroup
