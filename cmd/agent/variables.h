// The variables of commands and requests (docs/reference/agent.md).
#pragma once

#include <string>
#include <string_view>

#include "cmd/agent/settings.h"
#include "kubeapi/stowage/hooks.h"

namespace stowage::agent {

using Variables = TextMap;

// The environment of this process, with STOWAGE_HOST.
Variables ownVariables();
// Empty if there is no such variable.
std::string valueOf(const Variables& variables, const std::string& name);
// Returns `own` plus the variables that describe the operator's request.
Variables withRequest(Variables own, const kubeapi::hooks::Request& request);

// Replaces $(NAME) as Kubernetes does in a container's arguments: an unknown name stays as it is,
// and $$(NAME) is the text $(NAME).
std::string expand(std::string_view text, const Variables& variables);
// Like expand(), but puts IPv6 addresses in brackets.
std::string expandUrl(std::string_view text, const Variables& variables);

}  // namespace stowage::agent
