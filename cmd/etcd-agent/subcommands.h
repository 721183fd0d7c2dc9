// The subcommands that an administrator or a Job runs. Call them only from the main thread.
#pragma once

#include <stop_token>

#include "base/status.h"
#include "cmd/etcd-agent/options.h"

namespace stowage::etcd_agent {

base::Status runSeed(const Options& options, const std::stop_token& stop);
base::Status runDeleteOldData(const Options& options);
base::Status runBackup(const Options& options, const std::stop_token& stop);
base::Status runRestore(const Options& options);

}  // namespace stowage::etcd_agent
