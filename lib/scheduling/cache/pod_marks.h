// What a pod itself says about being evicted. The table is in docs/simulate.md. Pure functions.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/clock.h"
#include "kubeapi/pod.h"

namespace stowage::scheduling {

// An annotation, else a label: CAST AI takes both, and people mix them up. In lower case.
std::optional<std::string> markOf(const kubeapi::ObjectMeta& meta, std::string_view name);

struct Mark {
  std::string_view name;
  std::string value;
};
// The mark that forbids the eviction at `now`. Without `now`, marks that expire do not count.
std::optional<Mark> optOutOf(const kubeapi::Pod& pod, std::optional<base::WallTime> now);
// Its owner accepts the loss of its work, of its local data, and of the only replica.
bool isMarkedMovable(const kubeapi::Pod& pod);

// Of a DaemonSet, or static.
bool belongsToNode(const kubeapi::Pod& pod);
bool isCritical(const kubeapi::Pod& pod);
bool isGangMember(const kubeapi::Pod& pod);
// It is known to replace an evicted pod by one that serves as well.
bool keepsReplicas(const kubeapi::OwnerReference& controller);
// The first emptyDir or hostPath whose data matters; null: there is none.
const kubeapi::LocalVolume* volumeWithData(const kubeapi::Pod& pod);

// The pod has a lasting reason to stay, and so keeps its node. The pods of Jobs have none: they
// end. Nor have those that belong to their node.
bool isPinned(const kubeapi::Pod& pod);

// Also one that the scheduler made for its extended resources.
bool hasResourceClaims(const kubeapi::Pod& pod);

}  // namespace stowage::scheduling
