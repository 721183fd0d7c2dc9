#include "cel/device_selector.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

namespace stowage::cel {
namespace {

using ::testing::StartsWith;

kubeapi::Device gpu() {
  using Type = kubeapi::DeviceAttribute::Type;
  kubeapi::Device device;
  device.attributes = {
      {"model", Type::kString, 0, "Tesla T4"}, {"gpu.io/index", Type::kInt, 3, {}},
      {"healthy", Type::kBool, 1, {}},         {"version", Type::kVersion, 0, "8.0.1"},
      {"pci.io/links", Type::kUnknown, 0, {}}, {"pci.io/firmware", Type::kVersion, 0, "1"}};
  device.capacity = {{"memory", *kubeapi::Quantity::parse("16Gi"), {}}};
  return device;
}

// Evaluates an expression, in which @ is shorthand for device.attributes['gpu.io'].
std::string outcome(std::string expression) {
  for (auto at = expression.find('@'); at != std::string::npos; at = expression.find('@')) {
    expression.replace(at, 1, "device.attributes['gpu.io']");
  }
  const auto selector = DeviceSelector::compile(expression);
  if (!selector) return "refused: " + selector.error().message();
  std::int64_t steps = 200000;
  const auto result = selector->matches("gpu.io", gpu(), steps);
  if (!result) return steps < 0 ? "out of steps" : result.error().message();
  return *result ? "true" : "false";
}

std::string times(int count, const std::string& text) {
  std::string out;
  while (count-- > 0) out += text;
  return out;
}

void expectTrue(std::initializer_list<const char*> expressions) {
  for (const char* expression : expressions) EXPECT_EQ(outcome(expression), "true") << expression;
}

TEST(DeviceSelector, ReadsTheDriverAttributesAndCapacityOfADevice) {
  expectTrue({
      "device.driver == 'gpu.io' && !device.allowMultipleAllocations",
      "@.healthy",
      "device.attributes.`gpu.io`.healthy",
      "@['index'] in [1, 3]",
      "size(@) == 4",
      "@.model.lowerAscii().matches('^tesla [a-z][0-9]+$')",
      "@.version.isGreaterThan(semver('8.0.1-rc.1'))",
      "device.capacity['gpu.io'].memory == quantity('16384Mi')",
      "device.capacity['gpu.io'].memory.compareTo(quantity('16G')) > 0",
      "device.attributes['other'] == {} && !('other' in device.attributes)",
      "has(@.model) && !has(@.links) && @.?absent.orValue(1) == 1",
      "cel.bind(g, @, g.exists_one(name, name.startsWith('mod')))",
  });
  EXPECT_EQ(outcome("@.index == '3'"), "false");
}

TEST(DeviceSelector, EvaluatesOperatorsMacrosAndStandardFunctions) {
  expectTrue({
      "1 + 2 * 3 - 8 / 2 % 3 == 6 // comment",
      "-9223372036854775808 < 0xffu && 1 < 1.5",
      R"('\u00e9\x41\101' == "éAA" && r'\n' == '''\\n''')",
      "'größe'.substring(2, 4) == 'öß' && 'größe'.indexOf('e') == 4",
      "' a,b '.trim().split(',').join('-').replace('-', '') == 'ab'",
      "[1, 2, 3].map(x, x > 1, x * 2).filter(x, x < 5) == [4]",
      "[1].all(x, [2].all(y, [3].all(x, x - y == 1)))",
      "string(1e6) == '1e+06' && int('+3') == 3 && type(1u) == uint",
      "[?optional.none(), ?optional.of(1).optMap(x, x + 1)] == [2]",
      "semver('v1.02', true).minor() == 2 && !isSemver('1.2')",
      "quantity('1k').add(1).asInteger() == 1001 && !quantity('1000m').isInteger()",
  });
}

TEST(DeviceSelector, LogicalOperatorsIgnoreAnErrorIfAnotherOperandDecides) {
  expectTrue({"@.absent || true", "true || @.absent", "!(@.absent && false)",
              "[0, 1].exists(x, 1 / x == 1)"});
  EXPECT_THAT(outcome("@.first || false || @.second"), StartsWith("no such key: first."));
}

TEST(DeviceSelector, ErrorMessagesMatchUpstream) {
  EXPECT_EQ(outcome("@.absent"),
            "no such key: absent. consider using CEL optional chaining (.? followed by orValue()) "
            "or guarding the check with has() for optional fields");
  EXPECT_EQ(outcome("@.index > '1'"), "no such overload");
  EXPECT_EQ(outcome("@.model.major() == 1"), "no such overload: major(string)");
  EXPECT_EQ(outcome("-9223372036854775808 / -1 == 0"), "integer overflow");
  EXPECT_THAT(outcome("@.index"), StartsWith("CEL result of type int could not be converted"));
}

TEST(DeviceSelector, ABadAttributeIsAnErrorOnlyWhenRead) {
  expectTrue({"has(device.attributes['pci.io'].links)", "'links' in device.attributes['pci.io']"});
  const std::string unknown = "attribute pci.io/links: unsupported attribute value";
  EXPECT_EQ(outcome("device.attributes['pci.io'].links != 1"), unknown);
  EXPECT_EQ(outcome("device.attributes['pci.io'].?links.orValue(true)"), unknown);
  EXPECT_EQ(outcome("device.attributes != device.attributes"), unknown);
  EXPECT_THAT(outcome("device.attributes['pci.io'].firmware.major() == 1"),
              StartsWith("attribute pci.io/firmware: parse semantic version: "));
}

TEST(DeviceSelector, DoesNotReproduceTwoUpstreamBugs) {
  expectTrue({"true ? has(device.attributes[?'gpu.io'].model) : false",
              "cel.bind(q, quantity('1'), q.isLessThan(quantity('1.5Gi')) && q.isInteger())"});
}

TEST(DeviceSelector, SupportsCidrSetAndFormatFunctions) {
  expectTrue({"cidr('10.0.0.0/9').containsIP('10.127.0.1') && !cidr('::/0').containsIP('1.2.3.4')",
              "cidr('fd00::/8').containsCIDR('fd00:1::/32')",
              "!cidr('10.0.0.0/9').containsCIDR('10.0.0.0/8')",
              "sets.contains(lists.range(4), [3, 0]) && !sets.contains([1], [2])",
              "'A100-40GB'.find('[0-9]+GB') == '40GB' && 'a'.find('b') == ''",
              "'%s-%d %x %.1f%%'.format(['gpu', 3, 255, 1234.5]) == 'gpu-3 ff 1,234.5%'",
              "{'a': 1}.exists(k, v, k == 'a' && v == 1) && ['x'].exists(i, v, i == 0)"});
  EXPECT_THAT(outcome("cidr('10.0.0.0/33').containsIP('10.0.0.1')"), StartsWith("network address"));
  EXPECT_EQ(outcome("'%e'.format([1.0]) == ''"),
            "Stowage does not support the formatting clause %e");
  EXPECT_THAT(outcome("'%s'.format([[dyn(semver('1.0.0'))]]) == ''"),
              ::testing::HasSubstr("no formatting function for kubernetes.Semver"));
}

TEST(DeviceSelector, SupportsGoNamesOfUnicodeClasses) {
  expectTrue(
      {R"('é'.matches(r'^\p{Letter}$') && 'é'.matches(r'\p{LC}') && 'é'.matches(r'\p{latin}'))",
       R"('a'.matches(r'\p{ASCII}') && 'é'.matches(r'[0\P{ASCII}]') && '日'.matches(r'\p{^LC}'))",
       R"(r'\p{Letter}'.matches(r'^\Q\p{Letter}\E$'))"});
}

TEST(DeviceSelector, AcceptsLongSelectorsThatTheApiServerAccepts) {
  std::string uuids = "none";
  for (int i = 1000; i < 1200; ++i)
    uuids += "|GPU-" + std::to_string(i * 7919) + "f-6b1c-4d2e-9a3f-0123456" + std::to_string(i);
  EXPECT_EQ(outcome("'none'.matches('^(" + uuids + ")$')"), "true");
  EXPECT_EQ(outcome(times(200, "(") + "true" + times(200, ")")), "true");
  EXPECT_EQ(outcome(times(120, "false ? false : ") + "true"), "true");
  EXPECT_EQ(outcome(times(150, "1 + ") + "0 == 150"), "true");
}

TEST(DeviceSelector, ErrorNamesTheUnsupportedFeature) {
  const std::string lacks = "refused: Stowage does not support ";
  EXPECT_EQ(outcome("true || isURL('a')"), lacks + "the function isURL with 1 argument");
  EXPECT_EQ(outcome("ip.isCanonical('::1')"),
            lacks + "the function ip.isCanonical with 1 argument");
  EXPECT_EQ(outcome("@.all(k, v, v != k)"), lacks + "the method all with 3 arguments");
  EXPECT_EQ(outcome("b'a' == b'a'"), lacks + "the type bytes");
  EXPECT_EQ(outcome("a.B{c: 1}"), lacks + "message literals");
}

TEST(DeviceSelector, RejectsInvalidExpressions) {
  for (const char* text :
       {"", "1 +", "(true", "true true", "'a", "'\\q'", "'\\ud800'", "'\xff'", "a = 1",
        "9223372036854775808", "0x", "1e999", "[1,,]", "{1}", "f(1,)", "a.`", "a.``"}) {
    EXPECT_THAT(outcome(text), StartsWith("refused: syntax error at byte ")) << text;
  }
  EXPECT_EQ(outcome("[1].all(x, true) && x"), "refused: undeclared reference to 'x'");
  EXPECT_EQ(outcome("device.name == ''"), "refused: undefined field 'name'");
  EXPECT_EQ(outcome("has(@)"), "refused: invalid argument to has() macro");
  EXPECT_EQ(outcome("''.matches('(')"), "refused: error parsing regexp: missing closing ): `(`");
  EXPECT_EQ(outcome(R"cel(''.matches(r'\p{latin}('))cel"),
            R"(refused: error parsing regexp: missing closing ): `\p{latin}(`)");
}

TEST(DeviceSelector, RejectsExpressionsThatAreTooLongOrTooDeep) {
  EXPECT_EQ(outcome("true" + times(10236, " ")), "true");
  EXPECT_EQ(outcome("true" + times(10237, " ")),
            "refused: the expression has more than 10240 bytes");
  EXPECT_EQ(outcome(times(100, "(") + "true" + times(100, ")")), "true");
  EXPECT_EQ(outcome(times(1000, "false || ") + "true"), "true");
  for (const char* part : {"(", "[", "{", "f(", "1+", "a.", "a[", "a?b:", "-("}) {
    EXPECT_EQ(outcome(times(2000, part)), "refused: the expression has more than 250 levels");
  }
  EXPECT_EQ(outcome("''.matches('" + times(100, "a{0,1000}") + "')"),
            "refused: the regular expressions and constants are too large");
}

TEST(DeviceSelector, FailsIfAValueGrowsTooLarge) {
  const auto too_large = StartsWith("a value exceeds the limits");
  EXPECT_THAT(outcome("['a']" + times(17, ".map(x, x + x)") + " == []"), too_large);
  EXPECT_THAT(outcome("[[1]]" + times(14, ".map(x, x + x)") + " == []"), too_large);
  EXPECT_THAT(outcome("[1]" + times(40, ".map(x, [[[x]]])") + " == []"), too_large);
  EXPECT_THAT(outcome("['a']" + times(5, ".map(x, x.replace('', x))") + " == []"), too_large);
}

// Steps measure the work of an evaluation. outcome() allows 200,000 steps.
TEST(DeviceSelector, ExpensiveExpressionsRunOutOfSteps) {
  EXPECT_EQ(outcome(times(40, "[1, 2].all(x, ") + "true" + times(40, ")") + " || true"),
            "out of steps");
  EXPECT_EQ(outcome("[1]" + times(60, ".map(x, [x, x])") + ".all(x, x == x)"), "out of steps");
  const std::string long_text = "['a']" + times(15, ".map(x, x + x)");
  EXPECT_EQ(outcome(long_text + ".all(x, x.matches('a.{100}b'))"), "out of steps");
  EXPECT_EQ(outcome(long_text + ".all(x, ''.matches(x))"), "out of steps");
  EXPECT_EQ(outcome(long_text + ".all(x, (x + x).contains(x + 'b'))"), "out of steps");
}

TEST(DeviceSelector, ReturnsNoResultIfItRunsOutOfSteps) {
  const auto selector =
      DeviceSelector::compile("'gpu.io' in device.attributes && isSemver('1.0.0')");
  std::int64_t left = 1000;
  ASSERT_TRUE(selector->matches("gpu.io", gpu(), left).value());
  const std::int64_t needed = 1000 - left;
  for (std::int64_t given = 0; given <= needed; ++given) {
    left = given;
    EXPECT_EQ(selector->matches("gpu.io", gpu(), left).has_value(), given == needed);
    EXPECT_EQ(left < 0, given < needed);
  }
}

}  // namespace
}  // namespace stowage::cel
