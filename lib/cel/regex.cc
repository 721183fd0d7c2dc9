#include "cel/regex.h"

#include <re2/re2.h>

#include <algorithm>

#include "cel/functions.h"
#include "cel/unicode_classes.h"

namespace stowage::cel {

namespace {

constexpr std::int64_t kRegexMemory = 256 << 10;

// RE2 cannot be interrupted, so a pattern pays first for all that RE2 may expand: repetitions,
// Unicode classes, and wide ranges whose case it folds.
std::size_t stepsToParse(std::string_view pattern) {
  const bool has_flags = pattern.find("(?") != std::string_view::npos;
  std::size_t steps = 100;
  std::size_t length = pattern.size();
  std::size_t count = 0;
  // Counts repetitions, because patterns such as "a?a?a?" take quadratic time.
  std::size_t repeated = 0;
  for (; !pattern.empty(); pattern.remove_prefix(1)) {
    const char next = pattern[0];
    if (next == '}' || pattern.starts_with(",}")) {
      length += count;
      repeated += count;
    }
    if (std::string_view("?*+{(").find(next) != std::string_view::npos) repeated += 2;
    count = next >= '0' && next <= '9' ? std::min<std::size_t>(count * 10 + (next - '0'), 1000) : 0;
    const bool wide = pattern.starts_with("-\\x") ||
                      (next == '-' && pattern.size() > 1 && (pattern[1] & 0x80) != 0);
    if (pattern.starts_with("\\p") || pattern.starts_with("\\P") || (has_flags && wide))
      steps += 8000;
  }
  return steps + 10 * length + length * repeated / 128;
}

std::string reasonInGo(const RE2& regex) {
  switch (regex.error_code()) {
    case RE2::ErrorMissingBracket:
      return "missing closing ]";
    case RE2::ErrorMissingParen:
      return "missing closing )";
    case RE2::ErrorTrailingBackslash:
      return "trailing backslash at end of expression";
    case RE2::ErrorRepeatArgument:
      return "missing argument to repetition operator";
    case RE2::ErrorRepeatSize:
      return "invalid repeat count";
    case RE2::ErrorRepeatOp:
      return "invalid nested repetition operator";
    case RE2::ErrorBadPerlOp:
      return "invalid or unsupported Perl syntax";
    case RE2::ErrorBadNamedCapture:
      return "invalid named capture";
    default:
      return regex.error().substr(0, regex.error().find(':'));
  }
}

Value matchComputedPattern(const Call& c) {
  if (!c[0].is(Kind::kString) || !c[1].is(Kind::kString)) return wrongReceiver(c);
  const Value regex = compileRegex(c[1].text, c.budget);
  return regex.failed() ? regex : matchRegex(regex, c[0], c.budget);
}

Value findComputedPattern(const Call& c) {
  const Value regex = compileRegex(c[1].text, c.budget);
  if (regex.failed()) return ofError("Illegal regex: " + std::string(regex.text));
  return findRegex(regex, c[0], c.budget);
}

}  // namespace

Value compileRegex(std::string_view given, Budget& budget) {
  if (!budget.spend(given.size())) return outOfSteps();
  const std::string pattern = withClassNamesOfRe2(given);
  if (!budget.spend(stepsToParse(pattern))) return outOfSteps();
  RE2::Options options;
  options.set_log_errors(false);
  options.set_max_mem(kRegexMemory);
  auto regex = std::make_shared<const RE2>(pattern, options);
  if (regex->error_code() == RE2::ErrorPatternTooLarge) {
    budget.spend(100000);
    return ofError("a regular expression needs more than 256 KiB");
  }
  if (!regex->ok()) {
    const std::string part(regex->error_arg() == pattern ? given : regex->error_arg());
    return ofError("error parsing regexp: " + reasonInGo(*regex) + ": `" + part + "`");
  }
  Value value = scalar(Kind::kNull, regex->ProgramSize());
  value.data = std::move(regex);
  return budget.spend(10 * value.natural()) ? value : outOfSteps();
}

Value matchRegex(const Value& regex, const Value& subject, Budget& budget) {
  if (!subject.is(Kind::kString)) return subject.failed() ? subject : noOverload();
  // At worst every instruction runs for every byte.
  if (!budget.spend(3 + regex.natural() * (subject.text.size() + 1) / 8)) return outOfSteps();
  return ofBool(RE2::PartialMatch({subject.text.data(), subject.text.size()},
                                  *static_cast<const RE2*>(regex.data.get())));
}

Value findRegex(const Value& regex, const Value& subject, Budget& budget) {
  if (!subject.is(Kind::kString)) return subject.failed() ? subject : noOverload();
  // RE2 goes forward to the end of the match, and back to its start.
  if (!budget.spend(6 + regex.natural() * (subject.text.size() + 1) / 4)) return outOfSteps();
  re2::StringPiece found;
  static_cast<const RE2*>(regex.data.get())
      ->Match({subject.text.data(), subject.text.size()}, 0, subject.text.size(), RE2::UNANCHORED,
              &found, 1);
  return ofText(std::string(found.begin(), found.end()));
}

Functions regexFunctions() {
  return {{"find", ".ss", findComputedPattern},
          {"matches", "**", matchComputedPattern},
          {"matches", ".**", matchComputedPattern}};
}

}  // namespace stowage::cel
