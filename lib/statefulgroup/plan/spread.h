// Checks whether each shard would keep its quorum if any one failure domain were lost. It looks at
// the nodes on which the members actually run, which may differ from what the topology asked for.
// This is a pure function.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "statefulgroup/plan/shard_view.h"

namespace stowage::statefulgroup {

struct SpreadFinding {
  // Later kinds are reported in preference to earlier ones.
  enum class Kind : std::uint8_t {
    kSatisfied,
    kUnknown,  // Nodes have no label for their domain.
    kTooFew,   // The nodes that the pods may use have fewer domains than needed.
    kSkewed,   // A domain holds more members of a shard than it should.
  } kind = Kind::kSatisfied;
  std::string message;
};

// `domains` and `usable` come from Observed. The result is kSkewed only if the pods could be placed
// better.
SpreadFinding judgeSpread(const std::vector<ShardView>& shards, const kubeapi::group::Spec& spec,
                          const std::map<Symbol, int>& domains, const UsableDomains& usable = {});

// Returns a message with a remedy if one node has most of the group's leaders although other nodes
// could take some. Otherwise it returns an empty string.
std::string findLeaderConcentration(const std::vector<ShardView>& shards,
                                    const kubeapi::StatefulGroup& group,
                                    const std::map<Symbol, int>& domains);

}  // namespace stowage::statefulgroup
