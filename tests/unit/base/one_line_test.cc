// Tests that untrusted text is made safe to print on a terminal and in a log.
#include "base/one_line.h"

#include <gtest/gtest.h>
#include <rapidcheck.h>

#include <string>

#include "base/log.h"
#include "base/text.h"
#include "base/utf8.h"

namespace stowage::base {
namespace {

TEST(OneLine, ReplacesControlCharactersWithSpaces) {
  EXPECT_EQ(oneLine("a\x1b[2J\r\nb\x7f"), "a [2J  b ");
  EXPECT_EQ(oneLine("\u0080\u009b2J\u009f"), "  2J ");
  // These are bidirectional controls, line separators and zero-width characters.
  for (const char* mark : {"\u202a", "\u202b", "\u202c", "\u202d", "\u202e", "\u2066", "\u2067",
                           "\u2068", "\u2069", "\u200e", "\u200f", "\u061c", "\u200b", "\u2060",
                           "\ufeff", "\u2028", "\u2029", "\u180e", "\u206a", "\ufff9"})
    EXPECT_EQ(oneLine(std::string("a") + mark + "b"), "a b") << jsonString(mark);
}

TEST(OneLine, TextOfEveryLanguageStaysAsItIs) {
  for (const char* text :
       {"", "plain {}\"\\", "Größe", "ключ", "数据库", "مرحبا", "שלום", "می\u200cخواهم", "क्\u200dष",
        "👩\u200d💻 ❤\ufe0f 🏴\U000e0067\U000e0062\U000e007f", "a\u00a0b"})
    EXPECT_EQ(oneLine(text), text);
}

TEST(OneLine, InvalidBytesAreShownAndLongTextIsCut) {
  EXPECT_EQ(oneLine("a\xff\xc3"), "a\ufffd\ufffd");
  EXPECT_EQ(oneLine("abcdef", 3), "abc...");
  EXPECT_EQ(oneLine("aß", 2), "a...");
}

TEST(OneLine, OutputHasNoControlCharactersForAnyInput) {
  EXPECT_TRUE(rc::check("neither on a line nor in a log", [](const std::string& text) {
    for (const std::string& shown : {oneLine(text), jsonString(text), renderLogText(text, {}),
                                     escapeInJson(jsonString(text))}) {
      for (std::string_view rest = shown; !rest.empty();) {
        const auto [code, length] = firstCharacter(rest);
        RC_ASSERT(length > 0U);
        RC_ASSERT(!isInvisible(code));
        rest.remove_prefix(length);
      }
    }
  }));
}

TEST(OneLine, LogTextEscapesControlCharacters) {
  EXPECT_EQ(renderLogText("m", {{"error", "a\u009b2J\u202eb\u200d"}}),
            "m error=\"a\\u009b2J\\u202eb\u200d\"");
}

TEST(EscapeInJson, EscapesControlCharactersAndKeepsTheLayout) {
  EXPECT_EQ(escapeInJson("{\n \"a\": \"\u202eb\x7f\u009bß\"\n}\n"),
            "{\n \"a\": \"\\u202eb\\u007f\\u009bß\"\n}\n");
}

}  // namespace
}  // namespace stowage::base
