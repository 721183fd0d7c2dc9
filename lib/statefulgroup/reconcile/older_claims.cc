#include "statefulgroup/reconcile/older_claims.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <set>

#include "statefulgroup/labels.h"
#include "statefulgroup/plan/desired.h"
#include "statefulgroup/reconcile/live_objects.h"

namespace stowage::statefulgroup {

// Creation times have whole seconds, so they cannot order objects that were applied together.
bool predatesGroup(const kubeapi::PersistentVolumeClaim& claim,
                   const kubeapi::StatefulGroup& group) {
  return !isLabelled(claim.meta, group) ||
         claim.meta.annotations.find(kAdoptedAnnotation) != nullptr ||
         claim.meta.creation_time < group.meta.creation_time;
}

// The caches lack claims that have not been adopted yet, so this asks the API server.
tl::expected<std::string, Answer> ordinalsOfOlderClaims(const GroupContext& context, int shard) {
  std::set<int> ordinals;
  for (const int ordinal : wantedOrdinals(context.group.spec, shard)) {
    for (const auto& wanted : context.group.spec.claim_templates) {
      const Answer answer = context.writes.get(
          Resource::kClaims, context.names.claim(wanted.name.view(), {shard, ordinal}));
      if (readFailed(answer)) return tl::unexpected(answer);
      const auto claim = decode<kubeapi::PersistentVolumeClaim>(answer);
      if (claim != nullptr && (claim->has_data_source || predatesGroup(*claim, context.group)))
        ordinals.insert(ordinal);
    }
  }
  return fmt::format("{}", fmt::join(ordinals, " "));
}

}  // namespace stowage::statefulgroup
