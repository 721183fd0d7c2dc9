// StandIn runs a substitute for the kubelet, which provides nodes whose pods run as local
// processes. tests/controlplane/standin has that program, and describes its requirements and how it
// differs from a kubelet. The first StandIn builds the program. If the build or the start fails,
// the test binary exits. All processes stop when this object is destroyed or the test binary exits.
// The control plane must outlive this object. Not thread safe.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "testing/controlplane/control_plane.h"
#include "testing/process/child_process.h"

namespace stowage::testing {

class StandIn {
 public:
  // Images maps each image name to its programs. Each of `nodes` is "NAME[,LABEL=VALUE...]".
  using Images = std::map<std::string, std::vector<std::string>>;
  StandIn(ControlPlane& cluster, const std::vector<std::string>& nodes, const Images& images);
  ~StandIn();
  StandIn(const StandIn&) = delete;
  StandIn& operator=(const StandIn&) = delete;

  // Kills the node's processes and stops its heartbeats. Returns after both have happened.
  void kill(const std::string& node) { send(node, "kill"); }
  // Disconnects the node from the API server, while its processes keep running.
  void partition(const std::string& node) { send(node, "partition"); }
  void restore(const std::string& node) { send(node, "restore"); }

  // Resolves a host name as a pod in the namespace would.
  [[nodiscard]] std::vector<std::string> resolve(const std::string& ns,
                                                 const std::string& name) const;
  // Returns the container's output, including that from before any restarts.
  [[nodiscard]] std::string log(const std::string& ns, const std::string& pod,
                                const std::string& container) const;
  // Returns the local path of a file in one of the pod's ephemeral volumes.
  [[nodiscard]] std::string path(const std::string& pod_uid, const std::string& volume,
                                 const std::string& file) const;

 private:
  void send(const std::string& node, const std::string& what) const;

  std::string root_;
  int port_ = 0;
  std::unique_ptr<ChildProcess> process_;
};

// Returns the file's contents, or "" if it does not exist.
std::string textOf(const std::string& path);

// Returns the path of the etcd binary that the control plane uses.
std::string etcdProgram();

// The manifest of the StorageClass "folders", whose volumes are directories that all nodes share.
inline constexpr const char* kFolders = R"({"apiVersion":"storage.k8s.io/v1","kind":"StorageClass",
  "metadata":{"name":"folders"},"provisioner":"standin.stowage.dev"})";

}  // namespace stowage::testing
