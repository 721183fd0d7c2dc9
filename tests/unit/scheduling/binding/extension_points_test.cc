// Tests the order in which the binding cycle calls two plugins. These calls are the contract of
// BindingPlugin, so the plugins are strict mocks: any other call fails the test.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "scheduling/framework/binding_plugin.h"
#include "testing/scheduling/scheduler_harness.h"

namespace stowage::testing {
namespace {

using base::Symbol;
using scheduling::BindOutcome;
using scheduling::PreBindWork;
using scheduling::Unreserve;
using ::testing::_;
using ::testing::InSequence;
using ::testing::IsEmpty;
using ::testing::Return;
using ::testing::SizeIs;

class MockPlugin : public scheduling::BindingPlugin {
 public:
  explicit MockPlugin(std::string_view name) : name_(name) {}
  [[nodiscard]] std::string_view name() const override { return name_; }
  [[nodiscard]] PreBindWork preBindPreFlight(const Symbol& /*pod*/) const override {
    return PreBindWork::kWaits;
  }

  MOCK_METHOD(base::Status, reserve, (const scheduling::PodOnNode&), (override));
  MOCK_METHOD(void, unreserve, (const Symbol&, Unreserve), (override));
  MOCK_METHOD(void, preBind, (const Symbol&), (override));
  MOCK_METHOD(void, postBind, (const Symbol&), (override));
  MOCK_METHOD(void, written, (const scheduling::ObjectWriteAnswer&), (override));

 private:
  const std::string_view name_;
};

class ExtensionPoints : public ::testing::Test {
 protected:
  ExtensionPoints() : h_(optionsWithMocks()) { h_.add(makeNode("n").cpu("4").memory("8Gi")); }

  void decide() {
    h_.add(pod_);
    h_.settle();
  }
  void finish(const MockPlugin& plugin, const std::string& error = {}) {
    handle_->finished(uid(), plugin, error);
  }
  [[nodiscard]] const Symbol& uid() const { return pod_->meta.uid; }

  void expectReserve() {
    for (MockPlugin* plugin : plugins_)
      EXPECT_CALL(*plugin, reserve(_)).WillOnce(Return(base::Status()));
  }
  void expectPreBind() {
    for (MockPlugin* plugin : plugins_)
      EXPECT_CALL(*plugin, preBind(uid())).WillOnce([this, plugin](const Symbol&) {
        finish(*plugin);
      });
  }
  void expectUnreserveInReverse() {
    EXPECT_CALL(second(), unreserve(uid(), Unreserve::kFailed));
    EXPECT_CALL(first(), unreserve(uid(), Unreserve::kFailed));
  }
  MockPlugin& first() { return *plugins_.at(0); }
  MockPlugin& second() { return *plugins_.at(1); }

  const InSequence in_order_;
  const kubeapi::PodPtr pod_ = makePod("p");
  std::vector<MockPlugin*> plugins_;
  scheduling::BindingHandle* handle_ = nullptr;
  ::testing::MockFunction<void()> next_step_;  // marks where the test acts between calls
  SchedulerHarness h_;

 private:
  HarnessOptions optionsWithMocks() {
    HarnessOptions options;
    options.plugins.clear();
    for (const char* name : {"VolumeBinding", "DynamicResources"}) {
      options.plugins.emplace_back([this, name](const auto& environment) {
        auto plugin = std::make_unique<::testing::StrictMock<MockPlugin>>(name);
        plugins_.push_back(plugin.get());
        handle_ = &environment.handle;
        return plugin;
      });
    }
    return options;
  }
};

TEST_F(ExtensionPoints, AllPluginsRunInOrderAndPostBindWaitsForTheBindResponse) {
  expectReserve();
  expectPreBind();
  EXPECT_CALL(next_step_, Call());
  EXPECT_CALL(first(), postBind(uid()));
  EXPECT_CALL(second(), postBind(uid()));
  decide();
  ASSERT_THAT(h_.binder.requests, SizeIs(1));
  next_step_.Call();
  h_.confirmAll();
}

TEST_F(ExtensionPoints, AFailedReserveUnreservesAllPlugins) {
  EXPECT_CALL(first(), reserve(_)).WillOnce(Return(base::invalid("taken")));
  expectUnreserveInReverse();
  decide();
  EXPECT_THAT(h_.binder.requests, IsEmpty());
}

TEST_F(ExtensionPoints, AWaitingPreBindHoldsUpTheNextPlugin) {
  expectReserve();
  EXPECT_CALL(first(), preBind(uid()));
  EXPECT_CALL(next_step_, Call());
  EXPECT_CALL(second(), preBind(uid()));
  decide();
  finish(second());  // ignored, because the pod is waiting for the first plugin
  next_step_.Call();
  finish(first());
  EXPECT_THAT(h_.binder.requests, IsEmpty());
  finish(second());
  EXPECT_THAT(h_.binder.requests, SizeIs(1));
}

TEST_F(ExtensionPoints, AFailedPreBindSkipsTheNextPluginAndTheBind) {
  expectReserve();
  EXPECT_CALL(first(), preBind(uid()));
  EXPECT_CALL(next_step_, Call());
  expectUnreserveInReverse();
  decide();
  next_step_.Call();
  finish(first(), "refused");
  EXPECT_THAT(h_.binder.requests, IsEmpty());
}

TEST_F(ExtensionPoints, ARefusedBindUnreservesInsteadOfPostBind) {
  expectReserve();
  expectPreBind();
  expectUnreserveInReverse();
  decide();
  EXPECT_EQ(h_.scheduler->outstandingBinds(), 1U);
  h_.answerBind(0, BindOutcome::kRejected);
  EXPECT_EQ(h_.scheduler->outstandingBinds(), 0U);
}

TEST_F(ExtensionPoints, AnUnknownBindOutcomeKeepsTheReservationUntilThePodIsSeen) {
  expectReserve();
  expectPreBind();
  EXPECT_CALL(next_step_, Call());
  EXPECT_CALL(first(), postBind(uid()));
  EXPECT_CALL(second(), postBind(uid()));
  decide();
  h_.answerBind(0, BindOutcome::kUnknown);
  next_step_.Call();
  h_.update(boundCopy(pod_, "n"));
}

TEST_F(ExtensionPoints, APodThatIsDeletedDuringPreBindIsUnreservedOnce) {
  expectReserve();
  EXPECT_CALL(first(), preBind(uid()));
  expectUnreserveInReverse();
  decide();
  h_.remove(pod_);
  finish(first());
  EXPECT_THAT(h_.binder.requests, IsEmpty());
}

TEST_F(ExtensionPoints, OnlyThePluginThatWroteGetsTheAnswer) {
  EXPECT_CALL(second(), written(_));
  scheduling::ObjectWriteAnswer answer;
  answer.write.plugin = second().name();
  h_.scheduler->handle(answer);
}

}  // namespace
}  // namespace stowage::testing
