// Tests name resolution when the thread for the lookup cannot be started.
#include "k8sclient/transport/resolver.h"

#include <gtest/gtest.h>

#include <system_error>
#include <thread>

namespace stowage::k8sclient {
namespace {

TEST(Resolver, RecoversAfterFailingToStartAThread) {
  int starts = 0;
  Resolver resolver("localhost", "1", [&starts](std::function<void()> work) {
    if (++starts == 1)
      throw std::system_error(std::make_error_code(std::errc::resource_unavailable_try_again));
    std::thread(std::move(work)).detach();
  });
  base::SystemClock clock;
  const auto within = [&] { return clock.now() + std::chrono::seconds(10); };
  const auto none = resolver.resolve(within(), {});
  ASSERT_FALSE(none);
  EXPECT_EQ(none.error().code(), base::Code::kUnavailable);
  EXPECT_TRUE(resolver.resolve(within(), {}));
}

}  // namespace
}  // namespace stowage::k8sclient
