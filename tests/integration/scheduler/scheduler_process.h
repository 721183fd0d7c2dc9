// SchedulerProcess runs the real stowage-scheduler binary against the test's control plane, with
// the scheduler's own least-privilege identity. Not thread safe.
#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "testing/controlplane/control_plane.h"
#include "testing/process/child_process.h"

namespace stowage::testing {

struct SchedulerFlags {
  // The value of --scheduler-name. If it is empty, the flag is omitted.
  std::string name = "stowage-scheduler";
  std::string identity = "stowage-scheduler";  // The scheduler authenticates as this user.
  std::string kubeconfig;  // If set, this kubeconfig is used instead of `identity`.
  bool leader_elect = false;
  // Makes the scheduler verify every cached decision by recomputing it. This is too slow for large
  // tests.
  bool verify_caches = true;
  std::string lease_namespace = "kube-system";
  std::vector<std::string> extra;
};

// A running Stowage program that serves HTTPS on 127.0.0.1.
class ServerProcess {
 public:
  // Waits until /readyz answers 200.
  [[nodiscard]] bool waitReady(std::chrono::seconds limit = std::chrono::seconds(30));
  // The response to get(). If there was none, the status is 0 and the body is empty.
  struct Answer {
    int status = 0;
    std::string body;
  };
  [[nodiscard]] Answer get(const std::string& path, const std::string& bearer_token = {}) const;
  // Returns the value of `series`, which is a metric name with its labels, or nullopt if it is
  // absent.
  [[nodiscard]] std::optional<double> metric(const std::string& series,
                                             const std::string& token) const;
  // Returns the sum of all series of a metric family.
  [[nodiscard]] double sum(const std::string& family, const std::string& token) const;

  [[nodiscard]] ChildProcess& process() { return *process_; }
  [[nodiscard]] int port() const { return port_; }

 protected:
  ServerProcess();
  ~ServerProcess() = default;
  // Starts stowage-`program` with the kubeconfig, the listening address and `flags`. The entries of
  // `environment` have the form "NAME=value".
  void run(ControlPlane& cluster, const std::string& program, const std::string& kubeconfig,
           const std::vector<std::string>& flags, const std::vector<std::string>& environment = {});

 private:
  int port_ = 0;
  std::unique_ptr<ChildProcess> process_;
};

class SchedulerProcess final : public ServerProcess {
 public:
  SchedulerProcess(ControlPlane& cluster, const SchedulerFlags& flags);
};

// Returns a TCP port of 127.0.0.1 that is currently unused.
int freePort();

}  // namespace stowage::testing
