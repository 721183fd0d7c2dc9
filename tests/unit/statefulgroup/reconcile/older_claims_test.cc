// Tests the annotation stowage.dev/older-claims, which lists the ordinals in a pod's shard whose
// claims may hold restored data.
#include "unit/statefulgroup/reconcile/hooks_fixture.h"

namespace stowage::testing {
namespace {

using statefulgroup::Resource;

class OlderClaims : public MemberHooksTest {
 protected:
  static Json readsTheAnnotation() {
    Json spec = groupSpec(2, 3, members());
    spec["template"]["spec"]["containers"][0]["env"] = Json::parse(R"([{"name": "OLDER",
        "valueFrom": {"fieldRef": {"fieldPath": "metadata.annotations['stowage.dev/older-claims']"}}}])");
    return spec;
  }
  std::string toldTo(const std::string& pod) {
    return textAt(*cluster.find(Resource::kPods, pod),
                  "/metadata/annotations/stowage.dev~1older-claims");
  }
};

TEST_F(OlderClaims, AClaimAsOldAsTheGroupIsListedForItsShardAndPreventsABootstrap) {
  const Json claim = {{"metadata", {{"name", "data-db-0-1"}, {"namespace", "ns"}}},
                      {"spec", members()["volumeClaimTemplates"][0]["spec"]}};
  asAnotherClient([&] {
    cluster.create({Resource::kClaims, "ns", "data-db-0-1"}, claim.dump(),
                   statefulgroup::DryRun::kNo);
  });
  std::set<std::string> bootstrapped;
  hooks.answer = [&](const statefulgroup::HookRequest& request) {
    if (request.shard.bootstrap) bootstrapped.insert(request.subject.meta.name.str().substr(0, 4));
    return statefulgroup::HookAnswer();
  };
  put(readsTheAnnotation());
  for (const char* pod : {"db-0-0", "db-0-1", "db-0-2"}) EXPECT_EQ(toldTo(pod), "1") << pod;
  EXPECT_EQ(toldTo("db-1-0"), "");
  EXPECT_EQ(bootstrapped, std::set<std::string>{"db-1"});
}

TEST_F(OlderClaims, ClaimsWithADataSourceAreListedAsOlder) {
  Json spec = readsTheAnnotation();
  spec["volumeClaimTemplates"][0]["spec"]["dataSourceRef"] = {{"kind", "PersistentVolumeClaim"},
                                                              {"name", "source"}};
  put(spec);
  EXPECT_EQ(toldTo("db-0-2"), "0 1 2");
}

}  // namespace
}  // namespace stowage::testing
