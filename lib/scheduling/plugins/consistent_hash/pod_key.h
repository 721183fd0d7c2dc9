// These pure functions compute a pod's key. ConsistentHash sends pods with equal keys to the same
// nodes.
#pragma once

#include <string>

#include "kubeapi/pod.h"
#include "scheduling/plugins/consistent_hash/consistent_hash_args.h"

namespace stowage::scheduling {

// Returns the pod's owner, such as "StatefulSet default/db". The suffix of a Deployment's
// ReplicaSet or a CronJob's Job is removed, so that the key stays the same across rollouts and
// runs. A pod without a controller uses its own name, without the suffix that generateName adds.
std::string ownerKey(const kubeapi::Pod& pod);
// Returns the pod's images without tags and digests, because versions of an image share layers.
std::string imageKey(const kubeapi::Pod& pod);
// Returns the kind of key that `args` selects. If the pod lacks the label, returns ownerKey().
std::string podKey(const kubeapi::Pod& pod, const ConsistentHashArgs& args);

}  // namespace stowage::scheduling
