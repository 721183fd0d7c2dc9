#include "unit/statefulgroup/reconcile/random_spec.h"

#include <rapidcheck.h>

#include <string>

#include "testing/statefulgroup/simulated_cluster.h"
#include "unit/statefulgroup/reconcile/hooks_fixture.h"

namespace stowage::testing {

namespace {

bool oneIn(int count) { return *rc::gen::inRange(0, count) == 0; }

// Adds consensus and disruption settings that always allow at least one voter to be missing.
void addNumbers(Json& more, int shards, int replicas) {
  const std::string type =
      *rc::gen::element<std::string>("Quorum", "Quorum", "PrimaryReplica", "None");
  const int voters = replicas == 5 && oneIn(3) ? 3 : replicas;
  Json consensus = {{"type", type}, {"memberParity", "Any"}};
  if (voters != replicas) consensus["voters"] = voters;
  Json disruption = {{"singleReplica", "Allow"}};
  if (type == "Quorum" && voters == 2) {
    disruption.update({{"budget", "MinAvailable"}, {"minAvailable", 1}});
  } else if (voters > 1 && oneIn(4)) {
    disruption.update({{"budget", "MinAvailable"}, {"minAvailable", *rc::gen::inRange(1, voters)}});
  } else if (shards == 1 && oneIn(4)) {
    disruption["budget"] = "None";
  }
  if (type == "Quorum" && voters == replicas && replicas > 2 && oneIn(4))
    consensus["minHealthy"] = *rc::gen::inRange((replicas / 2) + 1, replicas);
  more["consensus"] = consensus;
  more["disruption"] = disruption;
}

void addTemplate(Json& more) {
  const std::string image = "example.test/db:" + std::to_string(*rc::gen::inRange(1, 4));
  const std::string cpu = std::to_string(*rc::gen::inRange(1, 3));
  more["template"] = {
      {"spec",
       {{"containers",
         {{{"name", "main"}, {"image", image}, {"resources", {{"requests", {{"cpu", cpu}}}}}}}}}}};
  more["updateStrategy"] = {
      {"rollingUpdate",
       {{"maxUnavailableShards", *rc::gen::inRange(1, 4)},
        {"partition", oneIn(4) ? *rc::gen::inRange(1, 4) : 0},
        {"shardPartition", oneIn(4) ? 1 : 0},
        {"podUpdatePolicy", *rc::gen::element("Recreate", "InPlaceIfPossible", "InPlaceOnly")}}}};
}

void addHooks(Json& more) {
  for (const char* field : {"switchover", "membership", "healthGates"}) {
    if (oneIn(2)) more = hook(more, field, "HTTP");
  }
}

}  // namespace

Json randomSpec(bool with_claims) {
  const int shards = *rc::gen::inRange(1, 4);
  const int replicas = *rc::gen::element(1, 2, 3, 3, 4, 5);
  Json more = {{"shardScaleInPolicy", "Allow"},
               {"persistentVolumeClaimRetentionPolicy",
                {{"whenScaled", *rc::gen::element("Retain", "Delete")},
                 {"whenDeleted", *rc::gen::element("Retain", "Delete")}}}};
  if (with_claims) more = withClaims(more);
  addNumbers(more, shards, replicas);
  addTemplate(more);
  addHooks(more);
  if (oneIn(2)) {
    // Separate statements draw the values in the same order with every compiler.
    const std::string ordinal = std::to_string(*rc::gen::inRange(0, 4));
    const std::string shard = *rc::gen::element<std::string>("*", "0");
    more["offlineReplicas"] = {shard + "/" + ordinal};
  }
  if (oneIn(8)) more["managementPolicy"] = "Paused";
  if (oneIn(8)) more["runPolicy"] = "Hibernated";
  return groupSpec(shards, replicas, more);
}

}  // namespace stowage::testing
