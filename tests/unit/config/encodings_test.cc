// Tests the encodings in which Windows editors save configuration files.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "config/scheduler_config.h"
#include "unit/config/config_text.h"

namespace stowage::config {
namespace {

TEST(Encodings, AByteOrderMarkSelectsUtf8OrUtf16) {
  const std::string text = withHeader("profiles: [{schedulerName: packer}]\n");
  std::string little = "\xff\xfe";
  std::string big = "\xfe\xff";
  for (const char c : text) {
    little += {c, '\0'};
    big += {'\0', c};
  }
  for (const std::string& bytes : {"\xef\xbb\xbf" + text, little, big}) {
    const auto config = loadSchedulerConfig(bytes, "s.yaml");
    ASSERT_TRUE(config) << config.error().message();
    EXPECT_EQ(config->profiles.at(0).scheduler_name, "packer");
  }
  const auto broken = loadSchedulerConfig(little + "x", "s.yaml");
  ASSERT_FALSE(broken);
  EXPECT_THAT(broken.error().message(), ::testing::HasSubstr("not valid UTF-16; save it as UTF-8"));
}

}  // namespace
}  // namespace stowage::config
