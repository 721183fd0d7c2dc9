// ConfigOverrides: what kubectl's flags put in place of parts of a kubeconfig. Empty values change
// nothing. Source: client-go tools/clientcmd/client_config.go, v0.37.3.
// Thread safety: plain values. Secrets live in here: never log one whole.
#pragma once

#include <string>

#include "base/status.h"
#include "k8sclient/config/client_config.h"

namespace stowage::k8sclient {

struct ConfigOverrides {
  // Names of entries of the kubeconfig.
  std::string context, cluster, user;
  // These override the cluster entry. `server` also clears its tls-server-name. Setting `ca_file`
  // or `insecure` replaces both its certificate authority and its insecure-skip-tls-verify.
  std::string server, tls_server_name, ca_file, proxy_url;
  bool insecure = false;
  // These override the user entry.
  std::string token, client_cert_file, client_key_file, username, password;
  Impersonation impersonate;
};

// Works like loadClientConfig(), with overrides. If `server` is set, no kubeconfig is needed. The
// pod's service account is then not used, because its token is meant for the pod's own cluster.
base::Result<ClientConfig> loadOverriddenConfig(const std::string& kubeconfig_flag,
                                                const Environment& environment,
                                                const ConfigOverrides& overrides);

}  // namespace stowage::k8sclient
