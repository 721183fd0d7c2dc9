// Renders pods: a pure function of a revision and a replica, and never of the present spec. The
// same inputs give the same bytes in every version of the operator, for as long as the revision
// exists.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "kubeapi/meta.h"
#include "statefulgroup/names.h"
#include "statefulgroup/revision.h"

namespace stowage::statefulgroup {

struct PodInputs {
  const kubeapi::ObjectMeta& group;  // namespace, name and uid count
  const Names& names;
  const Revision& revision;
  Replica replica;
  std::optional<int> slot;      // slots.h; of voters
  bool first_of_shard = false;  // its ordinal is ordinals.start
  // The present numbers. The pod has them as annotations, which are patched when they change.
  int shards = 1;
  int replicas = 1;
  // The schedulerName of pods whose template has none. As with defaults of the API server, existing
  // pods are never compared with it.
  std::string_view scheduler = "stowage-scheduler";
  // For stowage-agent; like the numbers, an annotation that is patched when it changes.
  std::string_view operator_account = {};
};

// The first shard of each kind, by the overrides that apply to them: their pods differ in more than
// their names.
std::vector<int> differentShards(const RevisionContent& content, int shards);

// Which overrides apply to the shard: a "1" or a "0" for each.
std::string overridesOf(const RevisionContent& content, int shard);

// The JSON of the pod, to be created. What a template has that is no pod (a list where an object
// belongs) is passed on as it is: the API server says what is wrong with it.
std::string renderPod(const PodInputs& inputs);

}  // namespace stowage::statefulgroup
