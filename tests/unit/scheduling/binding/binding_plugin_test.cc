// Tests the extension points of the binding cycle with a small plugin for device claims. The plugin
// reserves a device in memory, writes the claim, waits for the watch, and rolls back on failure.
#include "scheduling/framework/binding_plugin.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <stdexcept>

#include "testing/builders/storage_builder.h"
#include "testing/scheduling/scheduler_harness.h"

namespace stowage::testing {
namespace {

using base::Symbol;
using scheduling::BindingPluginEnvironment;
using scheduling::PodOnNode;
using scheduling::PreBindWork;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::SizeIs;
using namespace std::chrono_literals;

// The test inspects and controls the plugin through this state.
struct Devices {
  int free = 1;
  bool unreserve_throws = false;
  std::vector<std::string> calls;
  std::vector<Symbol> nodes;  // the node of each call to Reserve
};

// A PersistentVolumeClaim with the pod's name stands in for the pod's device claim.
class DeviceClaims final : public scheduling::BindingPlugin {
 public:
  DeviceClaims(const BindingPluginEnvironment& environment, Devices& devices)
      : environment_(environment), devices_(devices) {}
  [[nodiscard]] std::string_view name() const override { return "DynamicResources"; }

  base::Status reserve(const PodOnNode& pod) override {
    devices_.calls.emplace_back("Reserve");
    devices_.nodes.push_back(pod.node.info.name);
    if (devices_.free == 0) return {base::Code::kResourceExhausted, "no device is free"};
    --devices_.free;
    reserved_[pod.pod.uid] = pod.pod;
    return {};
  }
  void unreserve(const Symbol& pod, scheduling::Unreserve /*why*/) override {
    if (devices_.unreserve_throws) throw std::runtime_error("the plugin broke");
    if (reserved_.erase(pod) == 0) return;
    devices_.calls.emplace_back("Unreserve");
    ++devices_.free;
  }
  [[nodiscard]] PreBindWork preBindPreFlight(const Symbol& pod) const override {
    return reserved_.contains(pod) ? PreBindWork::kWaits : PreBindWork::kNone;
  }
  void preBind(const Symbol& pod) override {
    devices_.calls.emplace_back("PreBind");
    scheduling::ObjectWrite write;
    write.pod = reserved_.at(pod);
    write.plugin = name();
    write.name = write.pod.name;
    write.resource_version = "1";
    environment_.writer->write(write);
  }
  void postBind(const Symbol& pod) override {
    devices_.calls.emplace_back("PostBind");
    reserved_.erase(pod);  // the device stays in use
  }

  void written(const scheduling::ObjectWriteAnswer& answer) override {
    if (answer.error.empty()) return;
    environment_.handle.finished(answer.write.pod.uid, *this, answer.error);
  }
  void onChange(const scheduling::ResourceChange& change) override {
    using Change = scheduling::ObjectChange<kubeapi::PersistentVolumeClaim>;
    const auto* claim = std::get_if<Change>(&change);
    if (claim == nullptr || claim->after == nullptr) return;
    const auto pods = reserved_;
    for (const auto& [uid, pod] : pods) {
      if (pod.name == claim->after->meta.name) environment_.handle.finished(uid, *this, {});
    }
  }

 private:
  const BindingPluginEnvironment environment_;
  Devices& devices_;
  std::map<Symbol, scheduling::PodRef> reserved_;
};

class BindingPluginTest : public ::testing::Test {
 protected:
  SchedulerHarness& h() {
    if (harness_ == nullptr) {
      HarnessOptions options;
      options.plugins.emplace_back([this](const BindingPluginEnvironment& environment) {
        return std::make_unique<DeviceClaims>(environment, devices_);
      });
      harness_ = std::make_unique<SchedulerHarness>(options);
      harness_->add(makeNode("n").cpu("4").memory("8Gi"));
    }
    return *harness_;
  }

  Devices devices_;
  std::unique_ptr<SchedulerHarness> harness_;
};

TEST_F(BindingPluginTest, ThePodIsBoundOnceTheWatchShowsItsWrittenClaim) {
  h().add(makePod("p"));
  h().settle();
  ASSERT_THAT(h().volumes.writes, SizeIs(1));
  EXPECT_EQ(h().volumes.writes[0].resource_version, "1");
  EXPECT_EQ(h().status.patches.at(0).nominated_node, "n") << "users see which node it waits for";
  EXPECT_EQ(h().boundTo("p"), "");
  EXPECT_EQ(h().scheduler->assumedPods(), 1U);

  h().see(makeClaim("p"));
  EXPECT_EQ(h().boundTo("p"), "n");
  h().confirmAll();
  EXPECT_THAT(devices_.calls, ElementsAre("Reserve", "PreBind", "PostBind"));
  EXPECT_EQ(devices_.free, 0);
}

TEST_F(BindingPluginTest, ARefusedWriteGivesTheDeviceBackAndThePodIsTriedAgain) {
  h().add(makePod("p"));
  h().settle();
  h().scheduler->handle(
      scheduling::ObjectWriteAnswer{h().volumes.writes.at(0), "the object has been modified", ""});
  EXPECT_THAT(devices_.calls, ElementsAre("Reserve", "PreBind", "Unreserve"));
  EXPECT_EQ(devices_.free, 1);
  EXPECT_EQ(h().scheduler->assumedPods(), 0U);
  EXPECT_EQ(h().lastCondition(),
            "running PreBind plugin \"DynamicResources\": the object has been modified");
  h().advance(2s);
  EXPECT_EQ(h().settle(), 1);
  EXPECT_THAT(h().volumes.writes, SizeIs(2));
}

TEST_F(BindingPluginTest, AFailedReserveFreesTheNodeImmediately) {
  devices_.free = 0;
  h().add(makePod("p"));
  h().settle();
  EXPECT_EQ(h().scheduler->assumedPods(), 0U);
  EXPECT_EQ(h().lastCondition(), "running Reserve plugin \"DynamicResources\": no device is free");
  EXPECT_THAT(h().binder.requests, IsEmpty());
}

TEST_F(BindingPluginTest, AfterAFailedReserveOtherNodesAreTriedFirst) {
  devices_.free = 0;
  h().add(makeNode("m").cpu("4").memory("8Gi"));
  h().add(makePod("p"));
  h().settle();
  h().advance(1s);
  h().settle();
  ASSERT_THAT(devices_.nodes, SizeIs(2));
  EXPECT_NE(devices_.nodes[0], devices_.nodes[1]);
}

TEST_F(BindingPluginTest, AFailedReserveEndsTheNominationForThatNode) {
  devices_.free = 0;
  h().add(makeNode("m").cpu("4").memory("8Gi"));
  h().add(makePod("p").nominated("m"));
  h().settle();
  h().advance(1s);
  h().settle();
  EXPECT_THAT(devices_.nodes, ElementsAre(Symbol("m"), Symbol("n")));
}

TEST_F(BindingPluginTest, AFullBindQueueDoesNotUnreserveAPodAfterPreBind) {
  h().add(makePod("p"));
  h().settle();
  h().binder.full = true;
  h().see(makeClaim("p"));
  EXPECT_THAT(devices_.calls, ElementsAre("Reserve", "PreBind")) << "it keeps its device and waits";
  h().binder.full = false;
  h().advance(20ms);
  EXPECT_EQ(h().boundTo("p"), "n");
}

TEST_F(BindingPluginTest, ADeletedPodGivesItsDeviceBack) {
  h().add(makePod("p"));
  h().settle();
  h().remove(makePod("p"));
  EXPECT_EQ(devices_.free, 1);
  EXPECT_EQ(h().scheduler->assumedPods(), 0U);
}

// A single watch event reports both the deletion of the old pod and the creation of the new one.
TEST_F(BindingPluginTest, AnExceptionAboutADeletedPodDoesNotLoseTheNextPodOfThatName) {
  devices_.free = 2;
  h().add(makePod("p"));
  h().settle();
  devices_.unreserve_throws = true;
  ::testing::internal::CaptureStderr();
  h().scheduler->handle(scheduling::PodChange{makePod("p"), makePod("p").uid("next")});
  EXPECT_THAT(::testing::internal::GetCapturedStderr(), HasSubstr("the plugin broke"));
  devices_.unreserve_throws = false;
  h().settle();
  ASSERT_THAT(h().volumes.writes, SizeIs(2));
  EXPECT_EQ(h().volumes.writes[1].pod.uid, Symbol("next"));
}

TEST_F(BindingPluginTest, AProfileWithoutThePluginDoesNotCallIt) {
  HarnessOptions options;
  disable(options.profile, "DynamicResources");
  options.plugins.emplace_back([this](const BindingPluginEnvironment& environment) {
    return std::make_unique<DeviceClaims>(environment, devices_);
  });
  SchedulerHarness plain(options);
  plain.add(makeNode("n").cpu("4").memory("8Gi"));
  plain.add(makePod("p"));
  plain.settle();
  EXPECT_EQ(plain.boundTo("p"), "n");
  EXPECT_THAT(devices_.calls, IsEmpty());
}

}  // namespace
}  // namespace stowage::testing
