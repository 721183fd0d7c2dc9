// Checks that the pods of a revision would still mount the claims on which the members keep their
// data. A patch that replaces the list of containers loses their mounts, and so does a claim
// template with another name than that of a migrated StatefulSet.
#pragma once

#include "statefulgroup/reconcile/group_context.h"
#include "statefulgroup/revision_history.h"
#include "statefulgroup/status/group_status.h"

namespace stowage::statefulgroup {

// Rejects `next` if it drops a claim that kUnmountAnnotation does not name. It may read every pod
// from the API server, so call it only before a revision becomes the desired one.
TemplateCheck checkMounts(const GroupContext& context, const RevisionHistory& history,
                          const Revision& next);

}  // namespace stowage::statefulgroup
