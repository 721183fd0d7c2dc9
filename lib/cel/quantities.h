// Quantities as values. Source: apiserver pkg/cel/library/quantity.go, v0.37.3.
#pragma once

#include "cel/value.h"
#include "kubeapi/quantity.h"

namespace stowage::cel {

Value ofCapacity(const kubeapi::Quantity& quantity);
Value equalQuantities(const Value& a, const Value& b);

}  // namespace stowage::cel
