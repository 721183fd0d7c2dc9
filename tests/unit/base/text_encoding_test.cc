#include "base/text_encoding.h"

#include <gtest/gtest.h>

namespace stowage::base {
namespace {

using namespace std::string_literals;

TEST(TextEncodingTest, TheByteOrderMarkSelectsTheEncoding) {
  const std::string text = "a: \u00e9\u20ac\U0001f600\n";
  EXPECT_EQ(decodeText(text), text);
  EXPECT_EQ(decodeText("\xef\xbb\xbf" + text), text);
  const std::string little =
      "\xff\xfe"
      "a\0:\0 \0\xe9\0\xac\x20\x3d\xd8\x00\xde\n\0"s;
  EXPECT_EQ(decodeText(little), text);
  std::string big = little;
  for (std::size_t i = 0; i < big.size(); i += 2) std::swap(big[i], big[i + 1]);
  EXPECT_EQ(decodeText(big), text);
  EXPECT_EQ(decodeText(""), "");
  EXPECT_EQ(decodeText("\xff\xfe"), "");
}

TEST(TextEncodingTest, BrokenUtf16IsRefused) {
  for (const std::string& bad : {"\xff\xfe"
                                 "a"s,
                                 "\xff\xfe\x00\xde"s, "\xff\xfe\x3d\xd8"s,
                                 "\xff\xfe\x3d\xd8"
                                 "a\0"s}) {
    const auto text = decodeText(bad);
    ASSERT_FALSE(text);
    EXPECT_EQ(text.error().code(), Code::kInvalidArgument);
  }
}

}  // namespace
}  // namespace stowage::base
