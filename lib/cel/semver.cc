#include "cel/semver.h"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "base/parse_number.h"
#include "cel/functions.h"

namespace stowage::cel {

namespace {

using Rest = std::optional<std::string_view>;

// Takes what stands before the separator; after the last part, `rest` is nullopt.
std::string_view takePart(Rest& rest, char separator = '.') {
  const std::string_view text = rest.value_or("");
  const std::size_t at = text.find(separator);
  rest = at == std::string_view::npos ? Rest() : text.substr(at + 1);
  return text.substr(0, at);
}

struct SemverParts {
  explicit SemverParts(std::string_view text) : build(text) {
    numbers[0] = takePart(build);
    numbers[1] = takePart(build);
    prerelease = takePart(build, '+');
    numbers[2] = takePart(prerelease, '-');
  }
  std::array<std::string_view, 3> numbers;
  Rest prerelease;
  Rest build;
};

bool onlyDigits(std::string_view text) {
  return std::ranges::all_of(text, [](char c) { return c >= '0' && c <= '9'; });
}

bool onlyWordCharacters(std::string_view text) {
  return std::ranges::all_of(text, [](char c) {
    return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '-';
  });
}

std::string badCharacters(const char* where, std::string_view part) {
  return std::string("Invalid character(s) found in ") + where + " " + inQuotes(part);
}

std::string numberProblem(const char* what, std::string_view digits) {
  if (digits.size() > 1 && digits[0] == '0') {
    return std::string(what) + " must not contain leading zeroes " + inQuotes(digits);
  }
  if (base::parseNumber<std::uint64_t>(digits)) return {};
  return "strconv.ParseUint: parsing " + inQuotes(digits) +
         (digits.empty() ? ": invalid syntax" : ": value out of range");
}

std::string semverProblem(std::string_view text) {
  if (text.empty()) return "Version string empty";
  if (std::ranges::count(text, '.') < 2) return "No Major.Minor.Patch elements found";
  constexpr std::array kLower = {"major number", "minor number", "patch number"};
  constexpr std::array kUpper = {"Major number", "Minor number", "Patch number"};
  SemverParts parts(text);
  std::string problem;
  for (std::size_t i = 0; i < 3 && problem.empty(); ++i) {
    if (!onlyDigits(parts.numbers[i])) return badCharacters(kLower[i], parts.numbers[i]);
    problem = numberProblem(kUpper[i], parts.numbers[i]);
  }
  while (parts.prerelease && problem.empty()) {
    const std::string_view part = takePart(parts.prerelease);
    if (part.empty()) return "Prerelease is empty";
    if (!onlyWordCharacters(part)) return badCharacters("prerelease", part);
    if (onlyDigits(part)) problem = numberProblem("Numeric PreRelease version", part);
  }
  while (parts.build && problem.empty()) {
    const std::string_view part = takePart(parts.build);
    if (part.empty()) return "Build meta data is empty";
    if (!onlyWordCharacters(part)) return badCharacters("build meta data", part);
  }
  return problem;
}

// Numbers come before words.
int compareParts(std::string_view a, std::string_view b) {
  if (a == b) return 0;
  const auto key = [](std::string_view part) {
    return std::pair(onlyDigits(part) ? part.size() : std::string_view::npos, part);
  };
  return key(a) < key(b) ? -1 : 1;
}

Value toSemver(const Call& c) {
  if (!c.has(1) || c[1].isBool(false)) return parseSemver(c[0], c.budget);
  Rest rest = c[0].text.substr(c[0].text.starts_with('v') ? 1 : 0);
  std::string normal;
  for (int i = 0; i < 3; ++i) {
    std::string_view part = rest && i < 2 ? takePart(rest) : rest.value_or("0");
    if (!rest && part.find_first_of("+-") != std::string_view::npos) {
      return ofError("short version cannot contain PreRelease/Build meta data");
    }
    if (i > 0) normal += '.';
    if (part.size() > 1) {
      while (part.starts_with('0')) part.remove_prefix(1);
      if (part.empty() || !onlyDigits(part.substr(0, 1))) normal += '0';
    }
    normal += part;
  }
  return parseSemver(ofText(std::move(normal)), c.budget);
}

Value isSemver(const Call& c) { return ofBool(!toSemver(c).failed()); }

template <std::size_t kIndex>
Value semverNumber(const Call& c) {
  return ofInt(*base::parseNumber<std::uint64_t>(SemverParts(c[0].text).numbers[kIndex]));
}

int semverOrder(const Call& c) { return compareSemvers(c[0], c[1], c.budget); }

}  // namespace

Value parseSemver(Value string, Budget& budget) {
  if (string.failed()) return string;
  if (!budget.spend(2 + string.text.size() / 4)) return outOfSteps();
  std::string problem = semverProblem(string.text);
  if (!problem.empty()) return ofError(std::move(problem));
  string.kind = Kind::kSemver;
  return string;
}

int compareSemvers(const Value& a, const Value& b, Budget& budget) {
  budget.spend(1 + (a.text.size() + b.text.size()) / 8);
  SemverParts left(a.text);
  SemverParts right(b.text);
  for (std::size_t i = 0; i < 3; ++i) {
    if (const int order = compareParts(left.numbers[i], right.numbers[i])) return order;
  }
  const auto longer = [&] { return (left.prerelease ? 1 : 0) - (right.prerelease ? 1 : 0); };
  if (longer() != 0) return -longer();  // a release comes after its prereleases
  while (left.prerelease && right.prerelease) {
    const int order = compareParts(takePart(left.prerelease), takePart(right.prerelease));
    if (order != 0) return order;
  }
  return longer();
}

Functions semverFunctions() {
  return {
      {"semver", "s", toSemver},
      {"semver", "sb", toSemver},
      {"isSemver", "s", isSemver},
      {"isSemver", "sb", isSemver},
      {"major", ".v", semverNumber<0>},
      {"minor", ".v", semverNumber<1>},
      {"patch", ".v", semverNumber<2>},
      {"compareTo", ".vv", [](const Call& c) { return ofInt(semverOrder(c)); }},
      {"isLessThan", ".vv", [](const Call& c) { return ofBool(semverOrder(c) < 0); }},
      {"isGreaterThan", ".vv", [](const Call& c) { return ofBool(semverOrder(c) > 0); }},
  };
}

}  // namespace stowage::cel
