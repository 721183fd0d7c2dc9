// Kubernetes' binary encoding. A GET whose content type is this one gets its answer in it.
#pragma once

#include <string_view>

namespace stowage::k8sclient {

inline constexpr std::string_view kProtobuf = "application/vnd.kubernetes.protobuf";

}  // namespace stowage::k8sclient
