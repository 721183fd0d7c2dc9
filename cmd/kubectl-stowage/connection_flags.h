// The global flags of kubectl (`kubectl options`), with kubectl's meaning. They write into
// `connection`, which outlives the parsing.
#pragma once

#include <CLI/CLI.hpp>

#include "cmd/kubectl-stowage/connection.h"

namespace stowage::kubectl {

// Adds --namespace, --kubeconfig and --context, which every --help shows.
void addEverydayFlags(CLI::App& app, Connection& connection);

// Adds the remaining global flags. The --help of `app` lists them only if `shown` is true.
void addOtherKubectlFlags(CLI::App& app, Connection& connection, bool shown);

}  // namespace stowage::kubectl
