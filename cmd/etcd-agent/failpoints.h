// Failpoints: end the agent right after etcd has executed a request, before the agent answers or
// writes its state, so that tests see how the next agent continues. Built with the
// CMake option STOWAGE_FAILPOINTS only: what is released has none of it. The environment variable
// of that name says where, and by which file it is known that it has happened:
//
//   promote:/var/lib/etcd/died,init/add:/var/lib/etcd/died-adding
//
// Calls are add, promote, remove and transfer, those of init with "init/" before. The file is made
// first; if it exists already the agent goes on: it dies once for each volume.
// Thread safety: as what is wrapped.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "base/status.h"
#include "cmd/etcd-agent/etcd_api.h"

namespace stowage::etcd_agent {

// Maps each call to the file which records that its failpoint has fired.
using Failpoints = std::map<std::string, std::string, std::less<>>;
base::Result<Failpoints> parseFailpoints(std::string_view text);

// `prefix`, such as "init/", identifies the caller. `die` ends the process at once; tests pass a
// substitute.
std::unique_ptr<EtcdApi> withFailpoints(std::unique_ptr<EtcdApi> etcd, Failpoints failpoints,
                                        std::string prefix, std::function<void()> die);
// Reads the failpoints from the environment variable STOWAGE_FAILPOINTS.
base::Result<std::unique_ptr<EtcdApi>> withFailpoints(std::unique_ptr<EtcdApi> etcd,
                                                      std::string prefix);

}  // namespace stowage::etcd_agent
