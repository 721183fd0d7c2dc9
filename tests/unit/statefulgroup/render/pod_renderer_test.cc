#include "statefulgroup/render/pod_renderer.h"

#include <gmock/gmock.h>

#include "unit/statefulgroup/everything.h"
#include "unit/statefulgroup/golden.h"
#include "unit/statefulgroup/group_builder.h"

namespace stowage::statefulgroup {
namespace {

using ::testing::ElementsAre;
using ::testing::SizeIs;

// One pod of a group, together with the inputs that it is rendered from.
struct Rendered {
  explicit Rendered(kubeapi::StatefulGroup from)
      : group(std::move(from)), names(group), revision(revisionOf(group)) {}

  [[nodiscard]] std::string text() const {
    return renderPod({group.meta,
                      names,
                      revision,
                      replica,
                      slot,
                      first,
                      shards,
                      3,
                      "stowage-scheduler",
                      {},
                      &domains});
  }
  [[nodiscard]] Json pod() const { return Json::parse(text()); }
  [[nodiscard]] Json spec() const { return pod()["spec"]; }
  [[nodiscard]] Json labels() const { return pod()["metadata"]["labels"]; }
  [[nodiscard]] Json repelled(const char* how) const {
    return spec()["affinity"]["podAntiAffinity"]
                 [std::string(how) + "DuringSchedulingIgnoredDuringExecution"];
  }

  kubeapi::StatefulGroup group;
  Names names;
  Revision revision;
  Replica replica{1, 2};
  std::optional<int> slot = 0;
  bool first = false;
  int shards = 2;
  std::map<base::Symbol, int> domains;
};

Json topologyOf(const Json& domains) { return {{"topology", {{"failureDomains", domains}}}}; }
Json domain(Json rules) {
  rules["topologyKey"] = "zone";
  if (!rules.contains("quorumSafe")) rules["quorumSafe"] = "Off";
  return topologyOf(Json::array({rules}));
}
std::vector<std::string> keys(const Json& terms) {
  std::vector<std::string> keys;
  for (const Json& term : terms) {
    keys.push_back(term.value("podAffinityTerm", term)["topologyKey"].get<std::string>());
  }
  return keys;
}

TEST(RenderPod, UsesTheOperatorsSchedulerUnlessTheTemplateNamesOne) {
  const auto schedulerOf = [](const char* spec) {
    const Rendered made(groupFromText(spec));
    const PodInputs inputs{made.group.meta, made.names, made.revision, {0, 0}, 0, false, 1, 3,
                           "ours"};
    return Json::parse(renderPod(inputs))["spec"]["schedulerName"];
  };
  EXPECT_EQ(schedulerOf(R"({"template":{"spec":{"containers":[{"name":"c"}]}}})"), "ours");
  EXPECT_EQ(schedulerOf(
                R"({"template":{"spec":{"schedulerName":"theirs","containers":[{"name":"c"}]}}})"),
            "theirs");
}

// The operator never adds this annotation, because it would override Cluster Autoscaler's
// protection of local data and PodDisruptionBudgets (docs/decisions/0022).
TEST(RenderPod, SafeToEvictIsSetOnlyIfTheTemplateSetsIt) {
  const std::string key = "cluster-autoscaler.kubernetes.io/safe-to-evict";
  const auto annotations = [](const Json& metadata) {
    const Json spec = {
        {"template",
         {{"metadata", metadata}, {"spec", {{"containers", Json::array({{{"name", "c"}}})}}}}}};
    return Rendered(groupFromText(spec.dump().c_str())).pod()["metadata"]["annotations"];
  };
  EXPECT_FALSE(annotations(Json::object()).contains(key));
  for (const char* value : {"true", "false"})
    EXPECT_EQ(annotations({{"annotations", {{key, value}}}}).value(key, ""), value);
}

TEST(RenderPod, MatchesTheGoldenFiles) {
  expectGolden("pod-minimal", Rendered(groupWith()).text());
  Rendered everything(groupFromText(kEverything));
  everything.first = true;
  expectGolden("pod-everything", everything.text());
  Json statefulset = {{"naming", "StatefulSet"}};
  statefulset["services"]["headless"]["name"] = "db-headless";
  statefulset["volumeClaimTemplates"] =
      Json::parse(R"([{"name":"data","spec":{"resources":{"requests":{"storage":"1Gi"}}}}])");
  Rendered adopted(groupWith(statefulset));
  adopted.replica = {0, 2};
  expectGolden("pod-statefulset", adopted.text());
}

TEST(RenderPod, DependsOnTheRevisionAndNotOnThePresentSpec) {
  Rendered before(groupFromText(kEverything));
  Rendered after(groupWith({{"replicas", 5}, {"shards", 9}}));
  after.revision = before.revision;
  EXPECT_EQ(after.text(), before.text());
}

TEST(RenderPod, UsersCanOverrideAppLabelsButNotTheOperatorsLabels) {
  const Json labels = Rendered(groupFromText(kEverything)).labels();
  EXPECT_EQ(labels["app.kubernetes.io/name"], "etcd");
  EXPECT_EQ(labels["app.kubernetes.io/instance"], "db");
  EXPECT_EQ(labels["stowage.dev/slot"], "0");
  EXPECT_EQ(labels["controller-revision-hash"], "db-r");
  EXPECT_FALSE(labels.contains("stowage.dev/role"));
  Rendered learner(groupFromText(kEverything));
  learner.slot = std::nullopt;
  EXPECT_FALSE(learner.labels().contains("stowage.dev/slot"));
}

TEST(RenderPod, AShardTakesTheOverridesThatNameIt) {
  Rendered rendered(groupFromText(kEverything));
  const auto tier = [&](int shard) {
    rendered.replica.shard = shard;
    return rendered.labels()["tier"].get<std::string>();
  };
  EXPECT_EQ(tier(0), "none");
  EXPECT_EQ(tier(1), "hot");
  EXPECT_EQ(tier(2), "warm");
  EXPECT_EQ(tier(4), "cold");
  EXPECT_EQ(tier(7), "hot");
  rendered.replica.shard = 2;
  EXPECT_EQ(rendered.spec()["nodeSelector"], (Json{{"disk", "nvme"}, {"zone", "a"}}));
  EXPECT_EQ(rendered.spec()["priorityClassName"], "high");
  EXPECT_THAT(rendered.spec()["tolerations"], SizeIs(2));
}

TEST(RenderPod, SetsVariablesThatScalingDoesNotChange) {
  const Rendered rendered(groupFromText(kEverything));
  const Json spec = rendered.spec();
  for (const char* kind : {"containers", "initContainers"}) {
    for (const Json& container : spec[kind]) {
      std::vector<std::string> names;
      for (const Json& variable : container["env"]) names.push_back(variable["name"]);
      const std::set<std::string> known(names.begin(), names.end());
      EXPECT_EQ(known.size(), names.size()) << container;
      for (const char* name : {"STOWAGE_GROUP", "STOWAGE_NAMESPACE", "STOWAGE_ORDINAL",
                               "STOWAGE_PEERS_SERVICE", "STOWAGE_SHARD"}) {
        EXPECT_TRUE(known.contains(name)) << name;
      }
      EXPECT_FALSE(known.contains("STOWAGE_REPLICAS"));
      EXPECT_FALSE(known.contains("STOWAGE_SHARDS"));
    }
  }
  // The user's variables come after the operator's, so they take precedence.
  const Json env = rendered.spec()["containers"][0]["env"];
  EXPECT_EQ(env.back(), (Json{{"name", "STOWAGE_SHARD"}, {"value", "mine"}}));
}

// Renders the pod for a group with one shard, so that it has no rules for spreading the whole
// group.
Rendered singleShard(kubeapi::StatefulGroup group) {
  Rendered rendered(std::move(group));
  rendered.shards = 1;
  return rendered;
}

// A slot is a set of up to three voters of a shard that must run in different failure domains.
TEST(RenderPod, QuorumSafeAddsAntiAffinityBetweenPodsOfOneSlot) {
  const Json selector = {
      {"matchLabels",
       {{"stowage.dev/group-uid", "u-1"}, {"stowage.dev/shard", "1"}, {"stowage.dev/slot", "0"}}}};
  Rendered required = singleShard(groupWith(domain({{"quorumSafe", "Required"}})));
  EXPECT_EQ(required.repelled("required"),
            Json::array({{{"topologyKey", "zone"}, {"labelSelector", selector}}}));
  Rendered preferred = singleShard(groupWith(domain({{"quorumSafe", "Preferred"}})));
  EXPECT_EQ(preferred.repelled("preferred")[0]["podAffinityTerm"]["labelSelector"], selector);
  required.slot = std::nullopt;
  EXPECT_FALSE(required.spec().contains("affinity"));
}

TEST(RenderPod, MaxPerDomainIsAnAntiAffinityForOneAndASpreadConstraintForMore) {
  EXPECT_THAT(keys(singleShard(groupWith(domain({{"maxPerDomain", 1}}))).repelled("preferred")),
              ElementsAre("zone"));
  const Json must = {{"maxPerDomain", 1}, {"whenUnsatisfiable", "DoNotSchedule"}};
  Json must_and_safe = must;
  must_and_safe["quorumSafe"] = "Required";
  // One member per domain already satisfies quorumSafe, so no second term is added.
  EXPECT_THAT(keys(singleShard(groupWith(domain(must_and_safe))).repelled("required")),
              ElementsAre("zone"));
  const Json cap =
      singleShard(groupWith(domain({{"maxPerDomain", 2}, {"whenUnsatisfiable", "DoNotSchedule"}})))
          .spec()["topologySpreadConstraints"][0];
  EXPECT_EQ(cap["maxSkew"], 2);
  EXPECT_EQ(cap["minDomains"], 2147483647);
  EXPECT_EQ(cap["nodeAffinityPolicy"], "Ignore");
  const Json wish =
      singleShard(groupWith(domain({{"maxPerDomain", 2}}))).spec()["topologySpreadConstraints"][0];
  EXPECT_EQ(wish["whenUnsatisfiable"], "ScheduleAnyway");
  EXPECT_FALSE(wish.contains("minDomains"));
  // If the user has a ScheduleAnyway constraint for the same key, the operator adds none.
  Json both = domain({{"maxPerDomain", 2}});
  both["template"]["spec"]["topologySpreadConstraints"] = Json::array(
      {{{"topologyKey", "zone"}, {"maxSkew", 1}, {"whenUnsatisfiable", "ScheduleAnyway"}}});
  EXPECT_THAT(singleShard(groupWith(both)).spec()["topologySpreadConstraints"], SizeIs(1));
}

TEST(RenderPod, SpreadingTheGroupAddsNoRequiredRuleAndKeepsTheUsersConstraint) {
  Json spec = Json::object();
  EXPECT_EQ(Rendered(groupWith(spec)).repelled("required"),
            singleShard(groupWith(spec)).repelled("required"));
  const Json own = Json::array({{{"topologyKey", "kubernetes.io/hostname"},
                                 {"maxSkew", 1},
                                 {"whenUnsatisfiable", "ScheduleAnyway"}}});
  spec["template"]["spec"]["topologySpreadConstraints"] = own;
  Rendered made(groupWith(spec));
  const Json constraints = made.spec()["topologySpreadConstraints"];
  EXPECT_EQ(constraints[0], own[0]);
  EXPECT_THAT(keys(constraints),
              ::testing::ElementsAre("kubernetes.io/hostname", "topology.kubernetes.io/zone"));
  // On nodes without zone labels, a zone constraint would disable the user's constraint.
  made.domains = {{"kubernetes.io/hostname", 3}, {"topology.kubernetes.io/zone", 0}};
  EXPECT_EQ(made.spec()["topologySpreadConstraints"], own);
}

// When Karpenter relaxes preferences, it drops all anti-affinities before these constraints, and
// keeps the last constraint longest.
TEST(RenderPod, SoftConstraintsSpreadAShardOverZonesAndThenTheGroupOverNodes) {
  const Json constraints = Rendered(groupWith(Json::object())).spec()["topologySpreadConstraints"];
  ASSERT_THAT(keys(constraints),
              ::testing::ElementsAre("topology.kubernetes.io/zone", "kubernetes.io/hostname"));
  EXPECT_TRUE(constraints[0]["labelSelector"]["matchLabels"].contains("stowage.dev/shard"));
  EXPECT_FALSE(constraints[1]["labelSelector"]["matchLabels"].contains("stowage.dev/shard"));
  for (const Json& constraint : constraints) {
    EXPECT_EQ(constraint["maxSkew"], 1);
    EXPECT_EQ(constraint["whenUnsatisfiable"], "ScheduleAnyway");
  }
}

TEST(RenderPod, ExclusiveTopologyKeepsOthersOut) {
  Json topology = topologyOf(Json::array());
  topology["topology"]["exclusive"] = {{"topologyKey", "cell"}, {"scope", "Group"}};
  const Rendered by_group(groupWith(topology));
  EXPECT_EQ(
      by_group.spec()["affinity"]["podAffinity"]["requiredDuringSchedulingIgnoredDuringExecution"],
      Json::array({{{"topologyKey", "cell"},
                    {"labelSelector", {{"matchLabels", {{"stowage.dev/group-uid", "u-1"}}}}}}}));
  EXPECT_THAT(by_group.repelled("required"), SizeIs(1));
  EXPECT_EQ(by_group.repelled("required")[0]["namespaceSelector"], Json::object());
  topology["topology"]["exclusive"]["scope"] = "Shard";
  EXPECT_THAT(Rendered(groupWith(topology)).repelled("required"), SizeIs(2));
}

TEST(RenderPod, OnlyFirstReplicasOfShardsAvoidEachOther) {
  Json topology = topologyOf(Json::array());
  topology["topology"]["leaderSpread"] = "Preferred";
  Rendered rendered(groupWith(topology));
  EXPECT_FALSE(rendered.spec().contains("affinity"));
  rendered.first = true;
  EXPECT_THAT(keys(rendered.repelled("preferred")), ElementsAre("kubernetes.io/hostname"));
}

TEST(RenderPod, WithoutRulesHasNoAffinity) {
  EXPECT_FALSE(Rendered(groupWith(topologyOf(Json::array()))).spec().contains("affinity"));
}

// The CustomResourceDefinition does not validate the pod spec. The renderer must keep malformed
// fields, so that the API server can reject them.
TEST(RenderPod, PassesOnMalformedPodSpecs) {
  for (const char* member :
       {"affinity", "topologySpreadConstraints", "volumes", "tolerations", "nodeSelector",
        "initContainers", "schedulerName", "securityContext", "resources"}) {
    for (const Json& value :
         {Json(5), Json("x"), Json::array({1}), Json{{"a", Json::array({1})}}}) {
      Json spec = Json::parse(kEverything);
      spec["template"]["spec"][member] = value;
      const Rendered rendered(groupFromText(spec.dump()));
      EXPECT_TRUE(rendered.spec().contains(member)) << member << value;
    }
  }
  for (const char* member : {"env", "resources", "name"}) {
    Json spec = Json::parse(kEverything);
    spec["template"]["spec"]["initContainers"][0][member] = 5;
    EXPECT_EQ(Rendered(groupFromText(spec.dump())).spec()["initContainers"][0][member], 5);
  }
  Json spec = Json::parse(kEverything);
  spec["template"]["spec"]["initContainers"][0] = "x";
  spec["template"]["spec"]["affinity"]["podAntiAffinity"] = 7;
  const Rendered rendered(groupFromText(spec.dump()));
  EXPECT_EQ(rendered.spec()["initContainers"][0], "x");
  EXPECT_EQ(rendered.spec()["affinity"]["podAntiAffinity"], 7);
  // Another client may have written a malformed revision.
  auto strange = Revision::fromData("db-r", 1, R"({"renderVersion":1,"template":{"metadata":5,
    "spec":{}},"shardOverrides":[{"shards":"x,-,99999999999999,1-","labels":5,"tolerations":{},
    "priorityClassName":[]}]})");
  ASSERT_TRUE(strange.has_value());
  Rendered pod(groupWith());
  pod.revision = *strange;
  EXPECT_EQ(pod.spec()["restartPolicy"], "Always");
}

}  // namespace
}  // namespace stowage::statefulgroup
