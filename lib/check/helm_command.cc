#include "check/helm_command.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "shell/command.h"

namespace stowage::check {
namespace {

// Returns "" if a command can be printed.
std::string whyNoHelmCommand(const InstalledProgram* installed, bool overrides_context) {
  if (installed != nullptr && installed->has_own_config)
    return "the scheduler reads your own ConfigMap (docs/reference/namespaces.md)";
  if (installed != nullptr && installed->release.empty())
    return "Helm does not manage this installation";
  if (overrides_context)
    return "Helm could reach another cluster, because your flags override parts of the context";
  return {};
}

}  // namespace

HelmCommand helmCommandFor(const InstalledProgram* installed, const std::string& plugin_version,
                           const std::vector<std::string>& values, bool overrides_context) {
  if (const std::string why = whyNoHelmCommand(installed, overrides_context); !why.empty())
    return {fmt::format("{}. Set these values yourself: {}", why, fmt::join(values, ", "))};
  HelmCommand command;
  if (installed == nullptr) {
    command = {
        "insert the registry and tag of your image, and run this command (docs/guides/savings.md)",
        shell::helm("upgrade --install stowage charts/stowage")
            .flag("--namespace stowage-system --create-namespace --wait")
            .flag("--set image.registry=registry.example.com,image.tag=TAG")};
  } else {
    command = {"run this command (docs/guides/savings.md)",
               shell::helm("upgrade")
                   .arg(installed->release)
                   .arg("charts/stowage")
                   .flag("--namespace", installed->release_namespace)
                   .flag("--reset-then-reuse-values --wait")};
  }
  for (const std::string& value : values) command.line.flag("--set", value);
  if (installed == nullptr) return command;
  // An older scheduler would refuse the configuration of the new chart.
  if (installed->version != plugin_version) {
    command.instruction += ". Replace TAG with the tag of your image of version " + plugin_version;
    command.line.flag("--set image.tag=TAG,image.digest=");
  }
  if (installed->release != "stowage")
    command.instruction +=
        ". If Stowage is part of another chart, set the values in that chart instead";
  return command;
}

}  // namespace stowage::check
