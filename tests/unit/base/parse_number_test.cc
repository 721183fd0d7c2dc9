#include "base/parse_number.h"

#include <gtest/gtest.h>

#include <limits>

namespace stowage::base {
namespace {

TEST(ParseNumber, AcceptsOnlyTextThatIsEntirelyANumber) {
  EXPECT_EQ(parseNumber<int>("0"), 0);
  EXPECT_EQ(parseNumber<int>("-12"), -12);
  EXPECT_EQ(parseNumber<int>("007"), 7);
  for (const char* text : {"", "-", "+1", " 1", "1 ", "1x", "1.0", "0x1", "--1"})
    EXPECT_EQ(parseNumber<int>(text), std::nullopt) << text;
}

TEST(ParseNumber, RejectsValuesOutsideTheRangeOfTheType) {
  EXPECT_EQ(parseNumber<std::uint16_t>("65535"), 65535);
  EXPECT_EQ(parseNumber<std::uint16_t>("65536"), std::nullopt);
  EXPECT_EQ(parseNumber<std::uint64_t>("-1"), std::nullopt);
}

TEST(ParseNumber, AcceptsABaseOrAFloatingPointFormat) {
  EXPECT_EQ(parseNumber<int>("ff", 16), 255);
  EXPECT_EQ(parseNumber<double>("1.5", std::chars_format::general), 1.5);
}

TEST(ParseGoInt, AcceptsAtMostOneSign) {
  EXPECT_EQ(parseGoInt("+5"), 5);
  EXPECT_EQ(parseGoInt("-9223372036854775808"), std::numeric_limits<std::int64_t>::min());
  for (const char* text : {"", "+", "+-5", "-+5", "++5", "9223372036854775808"})
    EXPECT_EQ(parseGoInt(text), std::nullopt) << text;
}

}  // namespace
}  // namespace stowage::base
