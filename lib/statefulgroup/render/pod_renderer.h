// Renders a pod as a pure function of its revision and its PodInputs. Every version of the operator
// gives a revision the same containers, volumes and required placement rules.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "kubeapi/meta.h"
#include "statefulgroup/names.h"
#include "statefulgroup/revision.h"

namespace stowage::statefulgroup {

struct PodInputs {
  const kubeapi::ObjectMeta& group;  // only the namespace, name and UID are used
  const Names& names;
  const Revision& revision;
  Replica replica;
  std::optional<int> slot;      // only voters have one (slots.h)
  bool first_of_shard = false;  // its ordinal is ordinals.start
  // The present numbers. The pod has them as annotations, which are patched when they change.
  int shards = 1;
  int replicas = 1;
  // The schedulerName of pods whose template has none. As with defaults of the API server, existing
  // pods are never compared with it.
  std::string_view scheduler = "stowage-scheduler";
  // The account that stowage-agent trusts. It is also an annotation that is patched when it
  // changes.
  std::string_view operator_account = {};
  // Observed::domains, or null if they are unknown.
  const std::map<base::Symbol, int>* domains = nullptr;
};

// Returns the first shard for each distinct combination of shardOverrides.
std::vector<int> differentShards(const RevisionContent& content, int shards);

// Which overrides apply to the shard: a "1" or a "0" for each.
std::string overridesOf(const RevisionContent& content, int shard);

// Returns the JSON of a new pod. Malformed parts of the template are passed on, so that the API
// server reports them.
std::string renderPod(const PodInputs& inputs);

}  // namespace stowage::statefulgroup
