#include "input/manifests/spark_pods.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <nlohmann/json.hpp>

#include "base/one_line.h"
#include "base/text.h"

namespace stowage::input {
namespace {

constexpr double kLeastOverheadMib = 384;
constexpr double kLargestSparkNumber = 1e9;
constexpr std::size_t kLargestSparkTemplate = 1 << 20;

// Reads the settings of a Spark application. Its own fields take precedence over its sparkConf.
class SparkSettings {
 public:
  explicit SparkSettings(const JsonField& spec) : spec_(spec) {}

  [[nodiscard]] std::string text(const JsonField& field, const std::string& key) const {
    const JsonField value = field.given() ? field : spec_["sparkConf"][key];
    if (!value.given()) return {};
    return value.json().starts_with('"') ? value.text() : std::string(value.json());
  }

  // If `is_size` is set, the value is a JVM size such as "512m" or "4g", and the result is in MiB.
  double number(const JsonField& field, const std::string& key, double otherwise,
                bool is_size = false) {
    const std::string given = base::lowerCase(text(field, key));
    if (given.empty()) return otherwise;
    double value = -1;
    const char* last = given.data() + given.size();
    const std::string_view unit(std::from_chars(given.data(), last, value).ptr, last);
    const std::size_t power = unit.empty() ? 1 : std::string_view("kmgt").find(unit.front());
    const bool is_valid = value >= 0 && value <= kLargestSparkNumber;
    if (is_valid && (unit.empty() || (is_size && power != std::string_view::npos)))
      return value * std::pow(1024.0, static_cast<double>(power) - 1);
    wrong_ = fmt::format("\"{}\" is not a valid value for {}", base::oneLine(given, 40), key);
    return otherwise;
  }

  nlohmann::json templateOf(const std::string& role) {
    const JsonField own = fieldsOf(role);
    const JsonField given =
        own["template"].given() ? own["template"] : spec_[role + "Spec"]["podTemplateSpec"];
    nlohmann::json pod = objectOf(given);
    nlohmann::json& spec = pod["spec"];
    for (const char* name : {"nodeSelector", "tolerations", "affinity", "priorityClassName"}) {
      if (const JsonField field = own[name].given() ? own[name] : spec_[name]; field.given())
        spec[name] = objectOf(field);
    }
    nlohmann::json& containers = spec["containers"];
    const auto named = std::ranges::find_if(containers, [&](const nlohmann::json& each) {
      return each.value("name", "") == "spark-kubernetes-" + role;
    });
    nlohmann::json& main = named != containers.end() ? *named : containers[0];
    main.emplace("name", "spark-kubernetes-" + role);
    main.emplace("image", "spark");
    main["resources"] = resourcesOf(role, main["resources"]);
    for (const JsonField& sidecar : own["sidecars"].items())
      containers.push_back(objectOf(sidecar));
    return pod;
  }

  double executors() {
    const JsonField dynamic = spec_["dynamicAllocation"];
    const JsonField fixed = spec_["executor"]["instances"];
    if (text(dynamic["enabled"], "spark.dynamicAllocation.enabled") != "true")
      return number(fixed, "spark.executor.instances", 1);
    return std::max(
        {number(fixed, "spark.executor.instances", 0),
         number(dynamic["minExecutors"], "spark.dynamicAllocation.minExecutors", 0),
         number(dynamic["initialExecutors"], "spark.dynamicAllocation.initialExecutors", 0)});
  }

  [[nodiscard]] const std::string& wrong() const { return wrong_; }

 private:
  // The driver of a SparkConnect is its server.
  [[nodiscard]] JsonField fieldsOf(const std::string& role) const {
    return role == "driver" && spec_["server"].given() ? spec_["server"] : spec_[role];
  }

  // Parses the field with a depth limit, because the JSON library copies and prints recursively.
  nlohmann::json objectOf(const JsonField& field) {
    constexpr int kDeepest = 40;
    bool too_large = field.json().size() > kLargestSparkTemplate;
    auto tree =
        nlohmann::json::parse(too_large ? "null" : field.json(), [&](int depth, auto, auto&) {
          too_large |= depth > kDeepest;
          return depth <= kDeepest;
        });
    if (too_large) wrong_ = "a pod template is too large or too deep";
    return tree;
  }

  // Spark overwrites the cpu and memory of a template.
  nlohmann::json resourcesOf(const std::string& role, nlohmann::json resources) {
    const JsonField own = fieldsOf(role);
    const std::string key = "spark." + role + ".";
    const std::string type = spec_["type"].text();
    const double heap = number(own["memory"], key + "memory", 1024, true);
    const double factor =
        number({}, key + "memoryOverheadFactor",
               number(spec_["memoryOverheadFactor"], "spark.kubernetes.memoryOverheadFactor",
                      type == "Python" || type == "R" ? 0.4 : 0.1));
    const double overhead = number(own["memoryOverhead"], key + "memoryOverhead",
                                   std::max(std::floor(heap * factor), kLeastOverheadMib), true);
    const std::string request =
        text(own["coreRequest"], "spark.kubernetes." + role + ".request.cores");
    resources["requests"]["cpu"] =
        request.empty() ? fmt::format("{}", number(own["cores"], key + "cores", 1)) : request;
    resources["requests"]["memory"] = resources["limits"]["memory"] =
        fmt::format("{:.0f}Mi", heap + overhead);
    resources["limits"].erase("cpu");
    if (const JsonField gpu = own["gpu"]; gpu.given())
      resources["limits"][gpu["name"].text()] = text(gpu["quantity"], "");
    return resources;
  }

  JsonField spec_;
  std::string wrong_;
};

}  // namespace

bool isSparkApplication(const ManifestObject& object) {
  return object.kind == "SparkApplication" || object.kind == "ScheduledSparkApplication" ||
         object.kind == "SparkConnect";
}

base::Result<std::string> sparkPodsOf(const ManifestObject& object) {
  const JsonField spec = object.fields()["spec"];
  SparkSettings settings(object.kind == "ScheduledSparkApplication" ? spec["template"] : spec);
  try {
    nlohmann::json pods;
    pods["driver"]["template"] = settings.templateOf("driver");
    pods["executor"]["template"] = settings.templateOf("executor");
    pods["executor"]["replicas"] = static_cast<std::int64_t>(settings.executors());
    if (settings.wrong().empty()) return pods.dump();
    return base::fail(base::invalid(settings.wrong()));
  } catch (const nlohmann::json::exception&) {
    return base::fail(
        base::invalid("the template of its driver or executors is not a pod template"));
  }
}

}  // namespace stowage::input
