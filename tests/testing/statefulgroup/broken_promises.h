// Reports violated guarantees, for example that the operator left a shard with too few available
// members, or that an acknowledged write was lost. A slow test machine cannot cause such a
// violation, so retrying the test must not hide it. Not thread safe.
#pragma once

#include <string>
#include <vector>

namespace stowage::testing {

// Fails the test unless `broken` is empty. The violations are also appended to the file that
// STOWAGE_VIOLATIONS names, so that `make it` fails even if the test passes on a second try.
// `where` names the affected namespace or group.
void expectNoneBroken(const std::vector<std::string>& broken, const std::string& where);

}  // namespace stowage::testing
