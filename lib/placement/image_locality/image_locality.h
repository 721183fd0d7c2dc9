// ImageLocality: nodes that hold a pod's images already score higher. 0..100, the same integers as
// kube-scheduler v1.36.3 (imagelocality/image_locality.go). Pure functions.
#pragma once

#include <cstddef>
#include <cstdint>

namespace stowage::placement {

// Returns the image's size multiplied by the share of the nodes that have it, truncated. That keeps
// a new image from drawing all its pods to the first node that pulls it.
std::int64_t imageWorth(std::int64_t bytes, std::size_t having, std::size_t nodes);

// Returns a node's score. `sum` is the total imageWorth() of the pod's images on the node.
std::int64_t imageLocality(std::int64_t sum, std::size_t containers);

}  // namespace stowage::placement
