// A failpoint kills the agent right after etcd has executed a request, before the agent answers or
// saves its state. Tests use this to check how the restarted agent continues. Failpoints exist only
// in builds with the CMake option STOWAGE_FAILPOINTS, and never in releases. The environment
// variable of the same name lists pairs of a call and a marker file:
//
//   promote:/var/lib/etcd/died,init/add:/var/lib/etcd/died-adding
//
// The calls are add, promote, remove and transfer, with the prefix "init/" in the init step. The
// agent creates the marker file before it dies, and skips the failpoint if the file exists. So each
// failpoint fires once per volume. The wrapper is as thread safe as the client that it wraps.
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
