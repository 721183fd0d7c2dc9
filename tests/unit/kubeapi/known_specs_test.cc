// Tests that a decoder which has seen a pod's spec gives the same results as a new decoder.
#include "kubeapi/known_specs.h"

#include <gtest/gtest.h>

#include <string>

#include "kubeapi/decode.h"
#include "kubeapi/encode.h"

namespace stowage::kubeapi {
namespace {

// The fields are in the order in which the API server writes them.
struct WatchLine {
  std::string type = "MODIFIED";
  std::string meta = R"("name":"a","uid":"u1","generation":1,"labels":{"spec":"a"})";
  std::string managers = R"(,"managedFields":[{"fieldsV1":{"f:spec":{"f:nodeName":{}}}}])";
  std::string spec = R"("nodeName":"n1","containers":[{"resources":{"requests":{"cpu":"1"}}}])";
  std::string status = R"("phase":"Pending")";

  [[nodiscard]] std::string text() const {
    return R"({"type":")" + type + R"(","object":{"metadata":{)" + meta + managers +
           R"(},"spec":{)" + spec + R"(},"status":{)" + status + "}}}";
  }
};

class KnownSpecsTest : public ::testing::Test {
 protected:
  // Decodes the line with both decoders. The result stays alive, as it would in an informer.
  const Pod& decode(const WatchLine& line) {
    last_ = decoder_.event(line.text()).value().object;
    const PodPtr expected = Decoder<Pod>().event(line.text()).value().object;
    EXPECT_EQ(encodedText(*last_), encodedText(*expected));
    EXPECT_EQ(last_->spec.created_with_node, expected->spec.created_with_node);
    return *last_;
  }

  static std::string encodedText(const Pod& pod) {
    std::string text;
    JsonOut out(text);
    encode(pod, out);
    return text;
  }

  Decoder<Pod> decoder_;
  PodPtr last_;
  WatchLine line_;
};

TEST_F(KnownSpecsTest, AnUpdateOfTheStatusIsReducedToTheMetadataAndTheStatus) {
  KnownSpecs specs;
  const auto pod = std::make_shared<const Pod>();
  EXPECT_EQ(specs.find(line_.text()), nullptr);
  specs.remember(pod);
  line_.status = R"("phase":"Running")";
  EXPECT_EQ(specs.find(line_.text()), pod);
  EXPECT_EQ(specs.rest(), R"({"type":"MODIFIED","object":{"metadata":{)" + line_.meta +
                              R"(},"status":{"phase":"Running"}}})");
  EXPECT_EQ(pod.use_count(), 1);
}

TEST_F(KnownSpecsTest, ChangesOfTheMetadataAndTheStatusAreSeen) {
  decode(line_);
  line_.meta = R"("name":"a","uid":"u1","generation":1,"finalizers":["keep"])";
  line_.status = R"("phase":"Running")";
  for (const char* type : {"MODIFIED", "DELETED"}) {
    line_.type = type;
    const Pod& pod = decode(line_);
    EXPECT_EQ(pod.status.phase.view(), "Running");
    EXPECT_EQ(pod.meta.labels.find("spec"), nullptr);
    EXPECT_EQ(pod.spec.node_name.view(), "n1");
  }
}

// A binding does not raise the generation.
TEST_F(KnownSpecsTest, ARemovedGateABindingAndAResizeAreSeenEvenWithTheSameGeneration) {
  line_.spec = R"("schedulingGates":[{"name":"wait"}])";
  EXPECT_EQ(decode(line_).spec.scheduling_gates.size(), 1U);
  line_.spec = R"("schedulingGates":[])";
  EXPECT_TRUE(decode(line_).spec.scheduling_gates.empty());
  line_.spec = WatchLine().spec;
  EXPECT_EQ(decode(line_).spec.node_name.view(), "n1");
  line_.spec = R"("nodeName":"n1","containers":[{"resources":{"requests":{"cpu":"2"}}}])";
  EXPECT_EQ(decode(line_).spec.containers.at(0).requests.at(0).second.milliValue(), 2000);
}

TEST_F(KnownSpecsTest, AnotherPodWithTheSameSpecIsDecodedInFull) {
  EXPECT_EQ(decode(line_).spec.created_with_node, true);
  line_.meta = R"("name":"a","uid":"u2","generation":1)";
  line_.managers = R"(,"managedFields":[{"fieldsV1":{"f:other":{"f:nodeName":{}}}}])";
  EXPECT_EQ(decode(line_).spec.created_with_node, false);
}

TEST_F(KnownSpecsTest, AChangeOfWhoManagesTheNodeNameIsSeen) {
  EXPECT_EQ(decode(line_).spec.created_with_node, true);
  line_.managers = R"(,"managedFields":[{"fieldsV1":{}}])";
  EXPECT_EQ(decode(line_).spec.created_with_node, false);
  line_.managers.clear();
  EXPECT_EQ(decode(line_).spec.created_with_node, std::nullopt);
}

TEST_F(KnownSpecsTest, MetadataWithSortedKeysOrWithoutManagedFieldsIsRead) {
  line_.meta = R"("generation":1)";
  line_.managers += R"(,"name":"a","ownerReferences":[{"kind":"Job"}],"uid":"u1")";
  decode(line_);
  EXPECT_EQ(decode(line_).meta.owners.size(), 1U);
  line_ = {.managers = ""};
  decode(line_);
  EXPECT_EQ(decode(line_).meta.name.view(), "a");
}

TEST_F(KnownSpecsTest, TextThatQuotesTheBordersOfTheSpecIsOnlyText) {
  const std::string quoted = R"("},\"spec\":{},\"status\":{,\"managedFields\":[")";
  line_.meta += R"(,"annotations":{"stowage.dev/note":)" + quoted + "}";
  line_.spec += R"(,"schedulerName":)" + quoted;
  decode(line_);
  EXPECT_EQ(decode(line_).spec.scheduler_name.view(),
            R"(},"spec":{},"status":{,"managedFields":[)");
}

TEST_F(KnownSpecsTest, AMalformedStatusIsStillAnErrorOfThePod) {
  decode(line_);
  line_.status = R"("phase":7)";
  const auto event = decoder_.event(line_.text()).value();
  EXPECT_EQ(event.object_error.message(), "status.phase: expected a string");
  EXPECT_EQ(event.salvaged->spec.node_name.view(), "n1");
}

}  // namespace
}  // namespace stowage::kubeapi
