// Renders Services for creation. drift.h has the patches for existing ones. Pure.
//
// Each shard has a headless Service, one for clients, and one for each role. Each member has its
// own Service: like its DNS name, it stands for this one member, and follows
// publishNotReadyAddresses. Peers have to reach a member that is not ready yet.
#pragma once

#include <vector>

#include "kubeapi/stowage/stateful_group.h"
#include "statefulgroup/names.h"
#include "statefulgroup/render/rendered_object.h"

namespace stowage::statefulgroup {

// Returns all Services that should exist for `members`, which are the existing and the desired
// members. A shard that is being removed keeps its Services until its last member is deleted.
std::vector<RenderedObject> renderServices(const kubeapi::StatefulGroup& group, const Names& names,
                                           const std::vector<Replica>& members);

}  // namespace stowage::statefulgroup
