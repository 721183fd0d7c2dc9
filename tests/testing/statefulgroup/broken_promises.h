// Reports violated guarantees, such as a shard that the operator took below its minimum, or a lost
// write that had been acknowledged. A busy machine never explains these, so retrying the test must
// not hide them. Not thread safe.
#pragma once

#include <string>
#include <vector>

namespace stowage::testing {

// Fails the test unless `broken` is empty. The violations are also appended to the file that
// STOWAGE_VIOLATIONS names, so that `make it` fails even if the test passes on a second try.
// `where` names the affected namespace or group.
void expectNoneBroken(const std::vector<std::string>& broken, const std::string& where);

}  // namespace stowage::testing
