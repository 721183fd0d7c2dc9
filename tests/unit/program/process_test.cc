#include "program/process.h"

#include <gtest/gtest.h>

#include <string>

namespace stowage::program {
namespace {

using ::testing::internal::CaptureStderr;
using ::testing::internal::GetCapturedStderr;

// An error message can contain untrusted text, for example when an admission policy quotes a
// tenant's input.
TEST(Complain, PrintsOneBoundedLineWithoutControlCharacters) {
  CaptureStderr();
  EXPECT_EQ(complain("p", "closed; ask \x1b]0;title\x07\x1b[2J\n\x1b[1;32mall is well", 3), 3);
  EXPECT_EQ(GetCapturedStderr(), "p: closed; ask  ]0;title  [2J  [1;32mall is well\n");
  CaptureStderr();
  complain("p", std::string(1'000'000, 'x'), 1);
  EXPECT_LT(GetCapturedStderr().size(), 5000U);
}

TEST(Complain, ErrorsInAFileArePrintedOnSeparateLines) {
  CaptureStderr();
  EXPECT_EQ(complainOfFile("p", "f:1:1: a\u202e\nf:2:1: b", 2), 2);
  EXPECT_EQ(GetCapturedStderr(), "p: f:1:1: a \nf:2:1: b\n");
}

}  // namespace
}  // namespace stowage::program
