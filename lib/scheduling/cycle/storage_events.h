// Storage events: which waiting pods a change of a storage object may help. Single-threaded. Source
// of the semantics: EventsToRegister and the queueing hints of kube-scheduler's volume plugins,
// v1.36.3.
#pragma once

#include <optional>
#include <string>

#include "scheduling/state/context.h"
#include "scheduling/volumes/storage_change.h"

namespace stowage::scheduling {

// `change` is what ClusterCache::setStorage() returned.
void requeueAfterStorageChange(Context& context, const StorageChange& change);

// Returns a message if the pod's volumes need storage objects that the scheduler cannot read.
std::optional<std::string> storageOutageOf(const StorageState& storage, const kubeapi::Pod& pod);

}  // namespace stowage::scheduling
