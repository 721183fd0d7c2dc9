// Computes the patch that writes a stored revision back into the spec, and describes its effects.
// It writes only the fields that belong to a revision and that differ. The function is pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/status.h"
#include "statefulgroup/observed.h"

namespace stowage::kubectl {

struct Rollback {
  // A JSON patch that the API server refuses if the spec has changed meanwhile. It is empty if
  // there is nothing to change.
  std::string patch;
  std::int64_t number = 0;
  std::string name;
  std::vector<std::string> changes;  // One line for each value that changes in the spec.
  std::vector<std::string> remarks;  // Side effects and limits that the user should know about.
};

// `group_json` is the group as the API server sent it, and `observed` has its decoded form. `to` is
// the number of the revision. Without it, the revision before the current spec is used.
base::Result<Rollback> planRollback(const std::string& group_json,
                                    const statefulgroup::Observed& observed,
                                    std::optional<std::int64_t> to);

}  // namespace stowage::kubectl
