// The formats are those of kubernetes/autoscaler, cluster-autoscaler/clusterstate/api. The status
// is YAML since version 1.30, and plain text in earlier versions.
#include "input/read/autoscaler_status.h"

#include <fmt/format.h>

#include <sstream>

#include "base/one_line.h"
#include "base/parse_number.h"
#include "base/text.h"
#include "input/read/object_kinds.h"
#include "kubeapi/json_scan.h"

namespace stowage::input {
namespace {

using snapshot::AutoscalerStatus;

constexpr std::string_view kTextStatusStart = "Cluster-autoscaler status at ";
constexpr const char* kUnknownStatusFormat = "its format is unknown";
constexpr const char* kAutoscalerIsStarting = "Cluster Autoscaler is still starting";

// Go prints a time as "2024-05-01 12:00:00.123 +0200 CEST".
std::optional<base::WallTime> parseGoTime(const std::string& text) {
  std::string date;
  std::string time;
  std::string offset;
  std::istringstream(text) >> date >> time >> offset;
  if (offset.size() != 5) return base::parseTime(text);
  return base::parseTime(fmt::format("{}T{}{}", date, time, offset.insert(3, ":")));
}

std::optional<std::size_t> numberAfter(std::string_view line, std::string_view key) {
  const std::size_t at = line.find(key);
  if (at == std::string_view::npos) return std::nullopt;
  line.remove_prefix(at + key.size());
  return base::parseNumber<std::size_t>(line.substr(0, line.find_first_of(" ,)")));
}

AutoscalerStatus parseTextStatus(const std::string& text) {
  if (text.find("Cluster-wide:") == std::string::npos) return {.error = kAutoscalerIsStarting};
  AutoscalerStatus status{.updated = parseGoTime(text.substr(kTextStatusStart.size()))};
  std::istringstream lines(text);
  for (std::string key, value; lines >> key && std::getline(lines, value);) {
    if (key == "Name:") status.groups.push_back({std::string(base::trimmed(value))});
    if (key != "Health:" || status.groups.empty()) continue;
    const auto min_size = numberAfter(value, "minSize=");
    if (!min_size) return {.error = kUnknownStatusFormat};
    status.groups.back().min_size = *min_size;
    status.groups.back().registered = numberAfter(value, " registered=").value_or(0);
  }
  return status;
}

AutoscalerStatus statusFromJson(std::string_view json) {
  const std::string state = textMember(json, "autoscalerStatus");
  const std::string_view groups = jsonMember(json, "nodeGroups");
  if (state == "Initializing") return {.error = kAutoscalerIsStarting};
  if (state.empty() && !groups.starts_with('[')) return {.error = kUnknownStatusFormat};
  AutoscalerStatus status{.updated = parseGoTime(textMember(json, "time"))};
  for (kubeapi::JsonScan scan(groups); scan.next();) {
    const std::string_view group = scan.value();
    const std::string_view health = jsonMember(group, "health");
    const std::string_view minimum = jsonMember(health, "minSize");
    const auto min_size = base::parseNumber<std::size_t>(minimum.empty() ? "0" : minimum);
    if (!min_size) return {.error = kUnknownStatusFormat};
    const auto registered = base::parseNumber<std::size_t>(
        jsonMember(jsonMember(jsonMember(health, "nodeCounts"), "registered"), "total"));
    status.groups.push_back({textMember(group, "name"), *min_size, registered.value_or(0)});
  }
  return status;
}

AutoscalerStatus parseAutoscalerStatus(std::string_view config_map) {
  const std::string text = textMember(jsonMember(config_map, "data"), "status");
  if (text.starts_with(kTextStatusStart)) return parseTextStatus(text);
  AutoscalerStatus status{.error = kUnknownStatusFormat};
  TextWindow window(text);
  const base::Status read = eachObject(
      window, "status", [&](const ObjectText& object) { status = statusFromJson(object.json); });
  if (!read.ok()) return {.error = kUnknownStatusFormat};
  return status;
}

}  // namespace

bool isAutoscalerStatus(const ObjectText& object) {
  if (object.kind != "ConfigMap") return false;
  const std::string_view meta = jsonMember(object.json, "metadata");
  return textMember(meta, "namespace") + "/" + textMember(meta, "name") ==
         snapshot::kAutoscalerStatusName;
}

std::shared_ptr<const AutoscalerStatus> readAutoscalerStatus(
    const base::Result<std::string>& config_map) {
  if (config_map) return std::make_shared<AutoscalerStatus>(parseAutoscalerStatus(*config_map));
  const base::Status& error = config_map.error();
  if (error.code() == base::Code::kNotFound) return nullptr;
  auto status = std::make_shared<AutoscalerStatus>();
  status->error = error.code() == base::Code::kForbidden
                      ? "the permission to get it is missing"
                      : "the request failed: " + base::oneLine(error.message(), 200);
  return status;
}

}  // namespace stowage::input
