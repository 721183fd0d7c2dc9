#include "cmd/kubectl-stowage/check/helm_command.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "explain/object_text.h"

namespace stowage::kubectl {
namespace {

std::string helmFlagsOf(const Connection& connection) {
  std::string flags;
  const auto add = [&](const char* name, const std::string& value) {
    if (!value.empty()) flags += fmt::format(" --{}={}", name, explain::shellWord(value));
  };
  add("kubeconfig", connection.kubeconfig);
  add("kube-context", connection.context);
  add("kube-ca-file", connection.ca_file);
  add("kube-tls-server-name", connection.tls_server_name);
  if (connection.insecure) flags += " --kube-insecure-skip-tls-verify";
  add("kube-as-user", connection.impersonate.user);
  for (const std::string& group : connection.impersonate.groups) add("kube-as-group", group);
  return flags;
}

// Returns "" if a command can be printed.
std::string whyNoHelmCommand(const InstalledProgram* installed, const Connection& connection) {
  if (installed != nullptr && installed->has_own_config)
    return "the scheduler reads your own ConfigMap (docs/reference/namespaces.md)";
  if (installed != nullptr && installed->release.empty())
    return "Helm does not manage this installation";
  if (!(connection.cluster + connection.server + connection.user + connection.proxy_url).empty())
    return "Helm could reach another cluster, because your flags override parts of the context";
  return {};
}

}  // namespace

HelmCommand helmCommandFor(const InstalledProgram* installed, const std::string& plugin_version,
                           const std::vector<std::string>& values, const Connection& connection) {
  if (const std::string why = whyNoHelmCommand(installed, connection); !why.empty())
    return {fmt::format("{}. Set these values yourself: {}", why, fmt::join(values, ", "))};
  const std::string flags =
      fmt::format(" --set {}{}", fmt::join(values, " --set "), helmFlagsOf(connection));
  if (installed == nullptr) {
    return {
        "insert the registry and tag of your image, and run this command (docs/guides/savings.md)",
        "helm upgrade --install stowage charts/stowage --namespace stowage-system "
        "--create-namespace --wait --set image.registry=registry.example.com,image.tag=TAG" +
            flags};
  }
  HelmCommand command{
      "run this command (docs/guides/savings.md)",
      fmt::format(
          "helm upgrade {} charts/stowage --namespace {} --reset-then-reuse-values --wait{}",
          explain::shellWord(installed->release), explain::shellWord(installed->release_namespace),
          flags)};
  // An older scheduler would refuse the configuration of the new chart.
  if (installed->version != plugin_version) {
    command.instruction += ". Replace TAG with the tag of your image of version " + plugin_version;
    command.line += " --set image.tag=TAG,image.digest=";
  }
  if (installed->release != "stowage")
    command.instruction +=
        ". If Stowage is part of another chart, set the values in that chart instead";
  return command;
}

}  // namespace stowage::kubectl
