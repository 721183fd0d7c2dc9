// The id-token of a user with `auth-provider: {name: oidc}`. Stowage sends it while it is valid.
// Renewing it is left to kubectl: an issuer may take each refresh token once, so a client that
// uses it has to write the next one to the kubeconfig (client-go, plugin/pkg/client/auth/oidc).
#pragma once

#include <string>

#include "base/clock.h"
#include "base/status.h"

namespace stowage::k8sclient {

// The kubeconfig's OIDC settings, apart from the id-token.
struct OidcProvider {
  bool has_refresh_token = false;
};

// Ok while `id_token` may be sent; else what is wrong and what the user can do about it.
base::Status checkIdToken(const std::string& id_token, const OidcProvider& provider,
                          base::WallTime now);

}  // namespace stowage::k8sclient
