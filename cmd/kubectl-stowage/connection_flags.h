// Defines kubectl's global flags (`kubectl options`), with the same meaning as in kubectl. The
// parsed values are stored in `connection`, which must outlive the parsing.
#pragma once

#include <CLI/CLI.hpp>

#include "cmd/kubectl-stowage/connection.h"

namespace stowage::kubectl {

// Adds --namespace, --kubeconfig and --context, which every --help shows.
void addEverydayFlags(CLI::App& app, Connection& connection);

// Adds the remaining global flags. The --help of `app` lists them only if `shown` is true.
void addOtherKubectlFlags(CLI::App& app, Connection& connection, bool shown);

}  // namespace stowage::kubectl
