// Generates a JSON Schema from the fields that the scheduler's configuration parser reads.
// scripts/chart_values.py copies the schema into the Helm chart. After changing the parser, run
// this test with STOWAGE_UPDATE_GOLDEN=1, and then `make docs`. tests/chart/config_schema_test.py
// checks that Helm and the scheduler agree on which configurations are valid.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cctype>
#include <cmath>
#include <cstdlib>
#include <fstream>
#include <iterator>
#include <nlohmann/json.hpp>

#include "config/field_description.h"
#include "scheduling/framework/registry.h"
#include "testing/paths/checkout.h"

namespace stowage::config {
namespace {

using Schema = nlohmann::ordered_json;
using FieldType = FieldDescription::Type;

// Matches Go durations, including both Unicode characters for micro.
constexpr const char* kDurationPattern =
    "^[-+]?(0|(([0-9]+[.]?[0-9]*|[.][0-9]+)(ns|us|\u00b5s|\u03bcs|ms|s|m|h))+)$";

// JSON Schema has no flag for case-insensitive patterns.
std::string inAnyLetterCase(const std::string& pattern) {
  std::string result;
  for (const char c : pattern) {
    const bool is_letter = c >= 'a' && c <= 'z';
    result += is_letter ? fmt::format("[{}{}]", static_cast<char>(std::toupper(c)), c)
                        : std::string(1, c);
  }
  return result;
}

// The configuration parser treats null like an absent field, so optional fields may be null.
Schema ofType(const char* type, const FieldDescription& field) {
  return {{"type", field.is_required ? Schema(type) : Schema::array({type, "null"})}};
}

Schema withRulesForText(Schema schema, const FieldDescription& field) {
  if (!field.choices.empty()) {
    schema["enum"] = field.choices;
    if (schema["type"].is_array()) schema["enum"].push_back(nullptr);
  }
  if (!field.pattern.empty())
    schema["pattern"] = fmt::format(
        "^({})$", field.pattern_ignores_case ? inAnyLetterCase(field.pattern) : field.pattern);
  return schema;
}

Schema withRange(Schema schema, const FieldDescription& field) {
  if (!field.range) return schema;
  // JSON readers may round larger numbers.
  constexpr double kLargestExact = 1e15;
  for (const auto& [key, bound] :
       {std::pair("minimum", field.range->first), std::pair("maximum", field.range->second)}) {
    if (std::abs(bound) > kLargestExact) continue;
    schema[key] = std::trunc(bound) == bound ? Schema(std::llround(bound)) : Schema(bound);
  }
  return schema;
}

Schema ifField(const std::string& name, const Schema& value, const Schema& then) {
  return {{"if", {{"required", Schema::array({name})}, {"properties", {{name, value}}}}},
          {"then", then}};
}

Schema schemaOf(const FieldDescription& field);

void addRulesForArgs(const FieldDescription& entry, Schema& schema) {
  for (const FieldDescription& args : entry.args_of_plugins) {
    schema["allOf"].push_back(
        ifField("name", {{"const", args.name}}, {{"properties", {{"args", schemaOf(args)}}}}));
  }
  Schema without_args = Schema::array();
  for (const PluginInfo& plugin : scheduling::pluginCatalogue()) {
    if (plugin.args.read == nullptr) without_args.push_back(std::string(plugin.name));
  }
  schema["allOf"].push_back(
      ifField("name", {{"enum", without_args}}, {{"properties", {{"args", {{"type", "null"}}}}}}));
}

Schema withFields(Schema schema, const FieldDescription& object) {
  // If an object has no described fields, another parser reads it and describes it separately. The
  // `args` of a plugin are such an object.
  if (object.fields.empty()) return schema;
  if (object.fields.front().name == FieldDescription::kAnyKey) {
    schema["additionalProperties"] = schemaOf(object.fields.front());
    return schema;
  }
  schema["additionalProperties"] = false;
  for (const FieldDescription& field : object.fields) {
    if (field.is_required) schema["required"].push_back(field.name);
  }
  for (const FieldDescription& field : object.fields)
    schema["properties"][field.name] = schemaOf(field);
  for (const FieldDescription& field : object.fields) {
    if (!field.needs_own_version) continue;
    schema["allOf"].push_back(
        ifField(field.name, {{"not", {{"type", "null"}}}},
                {{"required", Schema::array({"apiVersion"})},
                 {"properties", {{"apiVersion", {{"const", std::string(kStowageArgsVersion)}}}}}}));
  }
  if (!object.args_of_plugins.empty()) addRulesForArgs(object, schema);
  return schema;
}

Schema schemaOf(const FieldDescription& field) {
  Schema list = ofType("array", field);
  switch (field.type) {
    case FieldType::kBoolean:
      return ofType("boolean", field);
    case FieldType::kInteger:
      return withRange(ofType("integer", field), field);
    case FieldType::kNumber:
      return withRange(ofType("number", field), field);
    case FieldType::kText:
      return withRulesForText(ofType("string", field), field);
    case FieldType::kDuration:
      // The only duration that needs no unit is 0.
      return {{"type", Schema::array({"string", "integer", "null"})},
              {"pattern", kDurationPattern},
              {"minimum", 0},
              {"maximum", 0}};
    case FieldType::kTexts:
      list["items"] = withRulesForText({{"type", "string"}}, field);
      return list;
    case FieldType::kObject:
      return withFields(ofType("object", field), field);
    case FieldType::kObjects:
      list["items"] = withFields({{"type", "object"}}, field);
      return list;
    case FieldType::kAny:
      break;
  }
  return Schema::object();
}

// Prints a short schema, or one without nested objects, on a single line to keep the file short.
std::string schemaText(const Schema& schema, std::size_t depth = 0) {
  std::string line = schema.dump();
  constexpr std::size_t kShortLine = 120;
  if (line.size() <= kShortLine || line.find('{', 1) == std::string::npos) return line;
  std::vector<std::string> lines;
  for (const auto& [key, value] : schema.items())
    lines.push_back(std::string(depth + 1, ' ') +
                    (schema.is_object() ? Schema(key).dump() + ": " : "") +
                    schemaText(value, depth + 1));
  return fmt::format("{}\n{}\n{}{}", line.front(), fmt::join(lines, ",\n"), std::string(depth, ' '),
                     line.back());
}

TEST(ChartSchema, IsUpToDateWithTheReader) {
  FieldDescription root;
  describeSchedulerConfig(scheduling::pluginCatalogue(), root);
  // The chart sets apiVersion and kind, so users may omit them.
  root.field("apiVersion").is_required = root.field("kind").is_required = false;
  auto& plugins = root.field("profiles").field("pluginConfig").args_of_plugins;
  const auto packing = std::ranges::find(plugins, "Packing", &FieldDescription::name);
  ASSERT_NE(packing, plugins.end());
  const std::string text = schemaText({{"schedulerConfig", schemaOf(root)},
                                       {"nodePrices", schemaOf(packing->field("nodePrices"))}}) +
                           "\n";

  const std::string path = testing::sourcePath("lib/config/config.schema.json");
  if (std::getenv("STOWAGE_UPDATE_GOLDEN") != nullptr) std::ofstream(path) << text;
  std::ifstream file(path);
  EXPECT_TRUE(text == std::string(std::istreambuf_iterator<char>(file), {}))
      << "Run this test with STOWAGE_UPDATE_GOLDEN=1, and then make docs.";
}

}  // namespace
}  // namespace stowage::config
