// PrioritySort: higher priority first, then the pod that has waited longest. Pods that entered the
// queue between two decisions, as all of the first list do, go by creation time, then by name.
// Pure. Source: kube-scheduler plugins/queuesort/priority_sort.go, v1.36.3.
#pragma once

#include "scheduling/queue/queued_pod.h"

namespace stowage::scheduling {

struct PrioritySort {
  bool operator()(const QueuedPod& a, const QueuedPod& b) const {
    if (a.pod->spec.priority != b.pod->spec.priority) {
      return a.pod->spec.priority > b.pod->spec.priority;
    }
    if (a.completes_gang != b.completes_gang) return a.completes_gang;
    if (a.turn != b.turn) return a.turn < b.turn;
    const kubeapi::ObjectMeta& one = a.pod->meta;
    const kubeapi::ObjectMeta& other = b.pod->meta;
    if (one.creation_time != other.creation_time) return one.creation_time < other.creation_time;
    if (!one.creation_time) return a.sequence < b.sequence;
    if (!(one.name == other.name)) return one.name < other.name;
    return a.sequence < b.sequence;
  }
};

}  // namespace stowage::scheduling
