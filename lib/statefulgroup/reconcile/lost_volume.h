// Decides whether a claim's volume is lost. It asks the API server, because data must never be
// given up on the basis of a cache.
#pragma once

#include <functional>
#include <string>

#include "kubeapi/storage.h"
#include "statefulgroup/reconcile/group_writes.h"

namespace stowage::statefulgroup {

// Whether a node has that hostname label.
using IsHost = std::function<bool(const std::string& host)>;

// Returns why the volume is lost, or an empty string if it is not known to be lost. It is lost if
// its PersistentVolume is missing or terminating, or if it is local and no node has the name or
// label of its hosts. Hosts are checked only if `is_host` is set.
std::string whyLost(const kubeapi::PersistentVolumeClaim& claim, GroupWrites& api,
                    const IsHost& is_host);

}  // namespace stowage::statefulgroup
