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
  // Of the cluster. `server` also drops the kubeconfig's tls-server-name. `ca_file` and `insecure`
  // each replace both the authority and insecure-skip-tls-verify.
  std::string server, tls_server_name, ca_file, proxy_url;
  bool insecure = false;
  // Of the user.
  std::string token, client_cert_file, client_key_file, username, password;
  Impersonation impersonate;
};

// As loadClientConfig. With `server` no kubeconfig is needed, and the service account of the pod
// is not used: its token is for its own cluster.
base::Result<ClientConfig> loadOverriddenConfig(const std::string& kubeconfig_flag,
                                                const Environment& environment,
                                                const ConfigOverrides& overrides);

}  // namespace stowage::k8sclient
