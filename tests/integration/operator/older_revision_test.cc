// Tests that the operator restarts no pod when it finds the revisions and pods of an older
// operator, on a real API server.
#include <gmock/gmock.h>

#include <fstream>

#include "integration/operator/operator_world.h"
#include "testing/paths/checkout.h"

namespace stowage::testing {
namespace {

using ::testing::AllOf;
using ::testing::Each;
using ::testing::HasSubstr;
using ::testing::Not;
using ::testing::SizeIs;

// The name and data of a ControllerRevision as the first operator version stored them. If a later
// operator computed a different name or data for the same spec, it would create a new revision and
// restart all pods. Never change these constants (docs/decisions/0011).
constexpr const char* kRevision = "db-95f7vflxf5";
constexpr const char* kData =
    R"({"renderVersion":1,"template":{"spec":{"containers":[{"image":"x:1","name":"main"}]}},)"
    R"("topology":{"failureDomains":[{"maxPerDomain":1,"topologyKey":"kubernetes.io/hostname",)"
    R"("whenUnsatisfiable":"DoNotSchedule"},{"quorumSafe":"Preferred",)"
    R"("topologyKey":"topology.kubernetes.io/zone"}]}})";

void replaceAll(std::string& text, const std::string& from, const std::string& to) {
  for (auto at = text.find(from); at != std::string::npos; at = text.find(from, at + to.size()))
    text.replace(at, from.size(), to);
}

class OlderOperatorIt : public OperatorWorld {
 protected:
  // Reads an object of the first operator version from a golden file, and adapts it to the current
  // group.
  Json written(const std::string& file, std::vector<std::pair<std::string, std::string>> changes) {
    std::ifstream stored(sourcePath("tests/golden/statefulgroup/") + file);
    std::string text = Json::parse(stored).dump();
    changes.emplace_back(R"("u-1")", getGroup("db")["metadata"]["uid"].dump());
    changes.emplace_back(R"("namespace":"ns")", R"("namespace":")" + ns_ + R"(")");
    for (const auto& [from, to] : changes) replaceAll(text, from, to);
    return Json::parse(text);
  }
  Json revision() {
    Json object = written("revision.json", {});
    object["data"] = Json::parse(kData);
    object["revision"] = 1;
    return object;
  }
  // Returns the pod of this shard and ordinal, derived from the pod db-1-2 in the golden file.
  Json pod(int shard, int ordinal) {
    const std::string of_shard = std::to_string(shard);
    const std::string of_ordinal = std::to_string(ordinal);
    const auto valued = [](const char* key, const std::string& value) {
      return std::string(key) + R"(":")" + value + R"(")";
    };
    std::vector<std::pair<std::string, std::string>> changes = {
        {"db-1-2", "db-" + of_shard + "-" + of_ordinal},
        {"db-1-peers", "db-" + of_shard + "-peers"},
        {R"("db-r")", R"(")" + std::string(kRevision) + R"(")"}};
    for (const char* key : {"stowage.dev/shard", R"(STOWAGE_SHARD","value)"})
      changes.emplace_back(valued(key, "1"), valued(key, of_shard));
    for (const char* key :
         {"stowage.dev/ordinal", "apps.kubernetes.io/pod-index", R"(STOWAGE_ORDINAL","value)"})
      changes.emplace_back(valued(key, "2"), valued(key, of_ordinal));
    return written("pod-minimal.json", changes);
  }
};

TEST_F(OlderOperatorIt, PodsOfAnOlderOperatorAreNotRestarted) {
  operator_.reset();
  Json spec = imagePatch("x:1");
  spec["shards"] = 2;
  ASSERT_TRUE(create(kGroups, group("db", spec), false).has_value());
  std::vector<Json> objects = {revision()};
  for (const int shard : {0, 1}) {
    for (const int ordinal : {0, 1, 2}) objects.push_back(pod(shard, ordinal));
  }
  createAll(cluster_, objects);
  const auto before = uids("db");
  ASSERT_THAT(before, SizeIs(6));

  const std::size_t mark = auditMark(cluster_);
  operator_ = startOperator({"--leader-elect=false", "--resync-period-seconds=1"});
  ASSERT_TRUE(operator_->waitReady());
  awaitRest("db");
  EXPECT_EQ(uids("db"), before);
  // The operator did not even correct a label, or try to create a pod of another revision.
  EXPECT_THAT(operatorWrites(mark),
              Each(AllOf(Not(HasSubstr(" pods ")), Not(HasSubstr(" controllerrevisions ")))));
  EXPECT_EQ(getGroup("db")["status"]["currentRevision"], kRevision);
}

}  // namespace
}  // namespace stowage::testing
