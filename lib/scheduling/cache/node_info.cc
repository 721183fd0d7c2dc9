#include "scheduling/cache/node_info.h"

namespace stowage::scheduling {

PodRole roleOf(const kubeapi::Pod& pod) {
  static const base::Symbol daemon_set("DaemonSet");
  static const base::Symbol node("Node");
  for (const kubeapi::OwnerReference& owner : pod.meta.owners) {
    if (owner.controller && (owner.kind == daemon_set || owner.kind == node))
      return PodRole::kDaemon;
  }
  return pod.meta.deletion_time ? PodRole::kTerminating : PodRole::kWorkload;
}

}  // namespace stowage::scheduling
