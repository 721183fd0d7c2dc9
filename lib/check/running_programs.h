// Recognises other programs in a cluster by the images of their pods. Pure functions.
#pragma once

#include <set>
#include <span>
#include <string>
#include <string_view>

#include "snapshot/cluster_objects.h"

namespace stowage::check {

// Returns whether the name of a container image shows that it contains the program. If `program`
// starts with a slash, the image's name must have no prefix.
bool isImageOf(std::string_view image, std::string_view program);

// Returns "scheduler" or "operator" for a pod of Stowage's chart, and otherwise "".
std::string_view stowageComponentOf(const kubeapi::Pod& pod);

// These two ignore Jobs, which do not run a program permanently.

// Returns the first pod that runs the program, or null.
kubeapi::PodPtr podRunning(std::string_view program, const snapshot::ClusterObjects& objects);
// DaemonSets do not count here either, because their pods are never routed.
std::set<std::string> namespacesRunning(std::span<const std::string_view> programs,
                                        const snapshot::ClusterObjects& objects);

}  // namespace stowage::check
