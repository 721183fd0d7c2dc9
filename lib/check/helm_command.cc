#include "check/helm_command.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <regex>

#include "shell/command.h"

namespace stowage::check {
namespace {

// Returns "" if a command can be printed.
std::string whyNoHelmCommand(const InstalledProgram* installed, bool overrides_context) {
  if (installed != nullptr && installed->has_own_config)
    return "the scheduler reads your own ConfigMap (docs/reference/namespaces.md)";
  if (installed != nullptr && installed->release.empty())
    return "Helm does not manage this installation";
  if (installed != nullptr && installed->is_managed_by_flux)
    return "Flux manages this release, and would undo a helm command";
  if (overrides_context)
    return "Helm could reach another cluster, because your flags override parts of the context";
  return {};
}

// Compares the first three numbers of two versions.
bool isNewerVersion(std::string_view version, std::string_view than) {
  const auto numbers = [](std::string_view text) {
    std::array<int, 3> parts = {};
    for (int& part : parts) {
      std::from_chars(text.data(), text.data() + text.size(), part);
      text.remove_prefix(std::min(text.size(), text.substr(0, text.find('.')).size() + 1));
    }
    return parts;
  };
  return numbers(version) > numbers(than);
}

// The users of a published plugin have no clone.
void addChart(const CheckInput& input, const std::string& version, shell::Command& line) {
  if (input.published_at.empty()) {
    line.arg("charts/stowage");
  } else {
    line.arg("oci://" + input.published_at + "/charts/stowage").flag("--version", version);
  }
}

HelmCommand installCommand(const CheckInput& input) {
  HelmCommand command{"run this command (docs/guides/savings.md)",
                      shell::helm("upgrade --install stowage")};
  addChart(input, input.own_version, command.line);
  command.line.flag("--namespace stowage-system --create-namespace --wait");
  if (!input.published_at.empty()) return command;
  command.instruction =
      "insert the registry and tag of your image, and run this command in your clone of Stowage "
      "(docs/guides/savings.md)";
  command.line.flag("--set image.registry=registry.example.com,image.tag=TAG");
  return command;
}

HelmCommand upgradeCommand(const InstalledProgram& installed, const CheckInput& input) {
  // An older plugin must not advise a downgrade.
  const bool is_ahead = isNewerVersion(installed.version, input.own_version);
  const std::string& version = is_ahead ? installed.version : input.own_version;
  HelmCommand command{"run this command", shell::helm("upgrade").arg(installed.release)};
  if (input.published_at.empty())
    command.instruction +=
        is_ahead ? " in a clone of Stowage " + version : " in your clone of Stowage";
  command.instruction += " (docs/guides/savings.md)";
  addChart(input, version, command.line);
  command.line.flag("--namespace", installed.release_namespace)
      .flag("--reset-then-reuse-values --wait");
  // An older scheduler would refuse the configuration of the new chart.
  if (installed.version != version) {
    if (!input.published_at.empty() && installed.image.starts_with(input.published_at + "/")) {
      command.instruction += ". It also upgrades Stowage to version " + version;
      command.line.flag("--set image.tag=,image.digest=");
    } else {
      command.instruction += ". Replace TAG with the tag of your image of version " + version;
      command.line.flag("--set image.tag=TAG,image.digest=");
    }
  }
  if (installed.release != "stowage")
    command.instruction +=
        ". If Stowage is part of another chart, set the values in that chart instead";
  return command;
}

}  // namespace

HelmCommand helmCommandFor(const InstalledProgram* installed, const CheckInput& input,
                           const std::vector<std::string>& values, bool overrides_context) {
  if (const std::string why = whyNoHelmCommand(installed, overrides_context); !why.empty())
    return {fmt::format("{}. Set these values yourself: {}", why, fmt::join(values, ", "))};
  HelmCommand command =
      installed == nullptr ? installCommand(input) : upgradeCommand(*installed, input);
  // With --set, Helm would read the name of a namespace such as 2024 as a number.
  static const std::regex not_text(R"([{,](\d+|true|false|null)[,}])");
  for (const std::string& value : values)
    command.line.flag(std::regex_search(value, not_text) ? "--set-string" : "--set", value);
  return command;
}

}  // namespace stowage::check
