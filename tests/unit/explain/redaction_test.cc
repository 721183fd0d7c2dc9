// Tests that explanations hide the names that a user may not list, and survive a round trip through
// JSON.
#include "explain/redaction.h"

#include "explain/explanation_json.h"
#include "unit/explain/explain_harness.h"

namespace stowage::testing {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

class Redaction : public ExplainTest {
 protected:
  // The pod `mine` fits nowhere: one node is too small, one is tainted, and its host port is in use
  // on the other two.
  Redaction() {
    add(makeNode("secret-small").cpu("1").memory("8Gi"));
    add(makeNode("secret-gpu.example.com")
            .cpu("4")
            .memory("8Gi")
            .taint("gpu", "", kubeapi::TaintEffect::kNoSchedule));
    add(makeNode("secret-a").cpu("4").memory("8Gi"));
    add(makeNode("secret-b").cpu("4").memory("8Gi"));
    add(makePod("payroll").ns("bank").hostPort(80).node("secret-a"));
    add(makePod("sibling").hostPort(80).node("secret-b"));
    add(makePod("mine").cpu("2").hostPort(80));
  }
  std::string jsonFor(std::string_view name, const explain::Viewer& viewer) {
    const auto pod = objects_.find<kubeapi::Pod>("default", name);
    return explain::explanationJson(explain::redacted(explainPod(name), *pod, objects_, viewer));
  }
};

TEST_F(Redaction, NamesOnlyWhatTheUserMayList) {
  EXPECT_THAT(
      jsonFor("mine", {true, true, true}),
      AllOf(HasSubstr("secret-small"), HasSubstr("bank/payroll"), HasSubstr("kubectl taint")));
  EXPECT_THAT(
      jsonFor("mine", {true, true, false}),
      AllOf(HasSubstr("secret-small"), HasSubstr("default/sibling"), Not(HasSubstr("bank"))));
  EXPECT_THAT(jsonFor("mine", {}), AllOf(Not(HasSubstr("secret")), Not(HasSubstr("payroll")),
                                         Not(HasSubstr("sibling")), Not(HasSubstr("kubectl taint")),
                                         HasSubstr("default/mine"), HasSubstr("is used by <pod-2>"),
                                         HasSubstr("<node-4>"), HasSubstr("1 of 1 cpu free"),
                                         HasSubstr("add a toleration for gpu:NoSchedule")));
}

TEST_F(Redaction, ThePodsOwnNodeIsNeverHidden) {
  EXPECT_THAT(jsonFor("sibling", {}),
              AllOf(HasSubstr("runs on secret-b"), Not(HasSubstr("secret-a")),
                    Not(HasSubstr("secret-small"))));
}

TEST_F(Redaction, AnExplanationSurvivesARoundTripThroughJson) {
  for (const char* pod : {"mine", "sibling"}) {
    const std::string json = jsonFor(pod, {true, true, true});
    const auto read = explain::explanationFromJson(json);
    ASSERT_TRUE(read.has_value());
    EXPECT_EQ(explain::explanationJson(*read), json);
  }
  for (const char* other : {"", "<html>", "{}", "[1]"})
    EXPECT_FALSE(explain::explanationFromJson(other).has_value()) << other;
}

TEST_F(Redaction, ASnapshotSaysWhichNodesAPodAvoids) {
  snapshot::Snapshot snapshot;
  snapshot.objects.put(makeNode("bad").cpu("4").memory("8Gi").build());
  snapshot.objects.put(makeNode("good").cpu("4").memory("8Gi").build());
  const kubeapi::PodPtr pod = makePod("web").cpu("1").build();
  snapshot.objects.put(pod);
  snapshot.memory.arrivals.push_back({"stowage-scheduler", {}});
  EXPECT_EQ(explain::explain(snapshot, pod, false).node, "bad");
  snapshot.memory.failures.push_back({{"default", "web"}, "Pod default/web", {{"bad", 1}}, {}, {}});
  const explain::Explanation found = explain::explain(snapshot, pod, false);
  EXPECT_EQ(found.outcome, explain::Outcome::kFits);
  EXPECT_EQ(found.node, "good");
  EXPECT_THAT(found.notes, ::testing::Contains(HasSubstr("Pods have failed on bad lately")));
}

}  // namespace
}  // namespace stowage::testing
