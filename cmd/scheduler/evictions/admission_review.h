// Reads and writes the AdmissionReview (admission.k8s.io/v1) of an eviction. Pure functions.
#pragma once

#include <string>
#include <string_view>

#include "base/status.h"

namespace stowage::scheduler_cmd {

// Requests are not authenticated, so only the pod's name is taken from them. All other facts come
// from the caches.
struct EvictionRequest {
  std::string uid;  // It identifies the request, not the pod.
  std::string ns;
  std::string pod;  // It is empty if the request is for something other than an eviction.
  bool dry_run = false;
};

base::Result<EvictionRequest> decodeEvictionRequest(std::string_view body);

std::string allowingReview(const EvictionRequest& request, std::string_view warning = {});
std::string refusingReview(const EvictionRequest& request, std::string_view message);

}  // namespace stowage::scheduler_cmd
