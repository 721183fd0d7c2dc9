#include "cmd/kubectl-stowage/cluster_flags.h"

#include <string>

namespace stowage::kubectl {

namespace {

std::string withoutCredentials(std::string url) {
  const std::size_t scheme = url.find("://");
  const std::size_t host = scheme == std::string::npos ? 0 : scheme + 3;
  if (const std::size_t at = url.rfind('@'); at != std::string::npos && at >= host)
    url.erase(host, at + 1 - host);
  return url.substr(0, url.find('?'));
}

}  // namespace

std::vector<shell::ClusterFlag> clusterFlagsOf(const Connection& connection) {
  std::vector<shell::ClusterFlag> flags;
  const auto add = [&](const char* kubectl_name, const char* helm_name, const std::string& value) {
    if (!value.empty()) flags.push_back({kubectl_name, helm_name, value});
  };
  add("--kubeconfig", "--kubeconfig", connection.kubeconfig);
  add("--context", "--kube-context", connection.context);
  add("--cluster", "", connection.cluster);
  add("--server", "", withoutCredentials(connection.server));
  add("--proxy-url", "", withoutCredentials(connection.proxy_url));
  add("--certificate-authority", "--kube-ca-file", connection.ca_file);
  add("--tls-server-name", "--kube-tls-server-name", connection.tls_server_name);
  if (connection.insecure)
    flags.push_back({"--insecure-skip-tls-verify", "--kube-insecure-skip-tls-verify", ""});
  add("--user", "", connection.user);
  add("--as", "--kube-as-user", connection.impersonate.user);
  for (const std::string& group : connection.impersonate.groups)
    add("--as-group", "--kube-as-group", group);
  return flags;
}

bool overridesContext(const Connection& connection) {
  return !(connection.cluster + connection.server + connection.user + connection.proxy_url).empty();
}

}  // namespace stowage::kubectl
