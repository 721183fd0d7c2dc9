// Pure functions that interpret the API server's response to the dry run of a pod's creation.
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

// Decodes a pod for the quota checks below, or returns nullptr. A quota counts a pod-level limit
// instead of the containers' limits, so the result has that limit in its first container.
kubeapi::PodPtr podAsCharged(std::string_view json);

// Returns whether the quota that rejected a new pod with `message` would accept it after `old` is
// deleted. Also returns true if the message cannot be parsed.
bool fitsQuotaInsteadOf(const kubeapi::Pod& old, std::string_view message);

// Returns the name of a quota in the list response `quotas` that would reject `next` even without
// `old`, or an empty string. This is needed because the API server names only the first exceeded
// quota. Quotas with scopes are left to the API server.
std::string quotaThatRefuses(std::string_view quotas, const kubeapi::Pod& old,
                             const kubeapi::Pod& next);

}  // namespace stowage::statefulgroup
