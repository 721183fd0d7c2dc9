#include "cmd/kubectl-stowage/simulate/group_workload.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <utility>

#include "kubeapi/decode.h"
#include "statefulgroup/quorum.h"
#include "statefulgroup/render/claim_renderer.h"
#include "statefulgroup/render/pod_renderer.h"
#include "statefulgroup/slots.h"

namespace stowage::kubectl {

base::Result<simulation::Workload> workloadOfGroup(const simulation::ObjectText& object,
                                                   const simulation::ManifestOptions& options) {
  auto read = kubeapi::Decoder<kubeapi::StatefulGroup>().object(object.json);
  if (!read) return base::fail(read.error());
  if (!(*read)->unreadable.empty()) return base::fail(base::invalid((*read)->unreadable));
  kubeapi::StatefulGroup group = **read;
  if (group.meta.ns.empty()) group.meta.ns = options.ns;
  if (group.meta.uid.empty()) group.meta.uid = "new/" + kubeapi::objectKey(group.meta);
  const auto revision =
      statefulgroup::Revision::fromData("new", 1, statefulgroup::revisionData(group));
  if (!revision) return base::fail(revision.error());
  const statefulgroup::Names names(group);
  simulation::Workload workload;
  workload.name = "StatefulGroup " + kubeapi::objectKey(group.meta);
  const auto shards = static_cast<std::size_t>(std::max(group.spec.shards, 0));
  const auto replicas = static_cast<std::size_t>(std::max(group.spec.replicas, 0));
  if (shards * replicas > options.most_pods)
    return base::fail(base::invalid(fmt::format("{} pods are too many; at most {} are tried",
                                                shards * replicas, options.most_pods)));
  const int voters = statefulgroup::wantedVoters(group.spec);
  for (int shard = 0; shard < group.spec.shards; ++shard) {
    for (int i = 0; i < group.spec.replicas; ++i) {
      const statefulgroup::Replica replica{shard, group.spec.ordinals.start + i};
      statefulgroup::PodInputs inputs{group.meta, names, *revision, replica, std::nullopt};
      if (i < voters) inputs.slot = i / statefulgroup::kSlotSize;
      inputs.first_of_shard = i == 0;
      inputs.shards = group.spec.shards;
      inputs.replicas = group.spec.replicas;
      const std::string json = statefulgroup::renderPod(inputs);
      auto pod = simulation::podFromJson(json, options);
      if (!pod) return base::fail(pod.error());
      if (workload.pods.empty()) {
        if (base::Status status = simulation::describePods(json, options, workload); !status.ok())
          return base::fail(status);
      }
      workload.pods.push_back(std::move(*pod));
      for (const auto& from : group.spec.claim_templates) {
        auto claim = simulation::claimFromJson(
            statefulgroup::renderClaim(group, names, from, replica).json, options);
        if (!claim) return base::fail(claim.error());
        workload.claims.push_back(std::move(*claim));
      }
    }
  }
  return workload;
}

}  // namespace stowage::kubectl
