// What the API server answers to the dry run of a pod's creation, before the operator acts. Pure.
#pragma once

#include <string>
#include <string_view>

#include "kubeapi/pod.h"
#include "statefulgroup/ports.h"
#include "statefulgroup/status/group_status.h"

namespace stowage::statefulgroup {

// What the answer means for the template of the pod. A quota says nothing about the template.
TemplateCheck judgeDryRun(const Answer& answer);

// A ResourceQuota has refused one more pod.
bool isOverQuota(const Answer& answer);

// The pod for the functions below; nullptr: it cannot be read. A quota counts a limit of the whole
// pod instead of those of its containers: the result has it as that of its first container.
kubeapi::PodPtr podAsCharged(std::string_view json);

// Whether the quota that refused one more pod with that message takes it once `old` is deleted.
// Also true where the message cannot be read.
bool fitsQuotaInsteadOf(const kubeapi::Pod& old, std::string_view message);

// The API server names only the first quota that is exceeded. This is the name of one in `quotas`,
// a list answer, that does not take `next` even without `old`. Empty: there is none. Quotas with
// scopes are left to the API server.
std::string quotaThatRefuses(std::string_view quotas, const kubeapi::Pod& old,
                             const kubeapi::Pod& next);

}  // namespace stowage::statefulgroup
