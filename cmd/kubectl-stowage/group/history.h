// Formats the revisions of a group, with the newest first. The functions are pure.
#pragma once

#include <string>

#include "statefulgroup/observed.h"

namespace stowage::kubectl {

std::string historyText(const statefulgroup::Observed& observed, base::WallTime now);
std::string historyJson(const statefulgroup::Observed& observed);

}  // namespace stowage::kubectl
