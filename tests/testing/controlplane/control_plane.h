// ControlPlane runs a real etcd and kube-apiserver for one test program. On first use,
// tests/controlplane/controlplane.sh starts them in a directory under TMPDIR. The script watches
// this process, so they stop even if the program crashes. If a test has failed, the directory is
// kept and the path of the logs is printed.
//
// No controllers run by default, so only clients change objects. Pods need no service account, and
// new nodes get no taint.
//
// Not thread safe. If the script fails, the test program aborts with a message.
#pragma once

#include <chrono>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "testing/process/child_process.h"

namespace stowage::testing {

class ControlPlane {
 public:
  // Returns the program's shared control plane. The first call starts it, which takes about five
  // seconds, or minutes if the binaries must be built first.
  static ControlPlane& instance();
  // Gives pods a service account and its token, as in a real cluster. Call this before instance().
  // The test must create the service accounts, or start the controller that creates them.
  static void withServiceAccounts();
  // Returns a second control plane, to compare two programs that must not see each other's pods.
  static ControlPlane& beside();

  ~ControlPlane();
  ControlPlane(const ControlPlane&) = delete;
  ControlPlane& operator=(const ControlPlane&) = delete;

  // Returns the server's minor version, such as 37 for Kubernetes 1.37.
  [[nodiscard]] int minor();

  // Returns a kubeconfig file for system:masters. Use it for the test's own requests, never for the
  // program under test.
  [[nodiscard]] std::string adminKubeconfig() const;
  // Returns a kubeconfig file with a client certificate for `user`. "stowage-scheduler" and
  // "stowage-operator" have the permissions in tests/controlplane/manifests/*-rbac.yaml. Other
  // users have none.
  std::string identity(const std::string& user);
  // Creates a token for a service account.
  std::string token(const std::string& ns, const std::string& service_account);
  // Lets user "stowage-scheduler" hold its lease in `ns` (it always may in kube-system).
  void allowLeases(const std::string& ns);

  // Creates a namespace that is named after the running test. Its pods are deleted when the test
  // ends.
  std::string namespaceForTest();

  // Runs kubectl as the administrator. The output combines standard output and standard error.
  [[nodiscard]] CommandResult kubectl(const std::vector<std::string>& arguments);
  [[nodiscard]] CommandResult kubectlWithInput(const std::vector<std::string>& arguments,
                                               const std::string& input);
  [[nodiscard]] const std::string& kubectlPath() const { return kubectl_; }
  // Runs kubectl with the given kubeconfig.
  [[nodiscard]] CommandResult kubectlAs(const std::string& kubeconfig,
                                        const std::vector<std::string>& arguments);

  [[nodiscard]] std::string url() const;     // https://127.0.0.1:PORT
  [[nodiscard]] std::string caFile() const;  // Returns the path of a PEM file.
  // These return the paths of the administrator's PEM certificate and key, for clients other than
  // kubectl.
  [[nodiscard]] std::string adminCertificate() const;
  [[nodiscard]] std::string adminKey() const;
  // Returns kube-scheduler's kubeconfig file, which is available before kube-scheduler starts.
  std::string kubeSchedulerKubeconfig();
  // Returns the path of the audit log. The server writes one JSON event per line before it
  // responds.
  [[nodiscard]] std::string auditLog() const;
  [[nodiscard]] std::string logDir() const;

  // Simulates an outage by sending SIGKILL to the API server. etcd keeps running.
  void killApiServer();
  // Restarts the API server with the same port and data, and waits until it is ready.
  void restartApiServer();
  // Starts the real kube-controller-manager with a comma-separated list of controllers and any
  // additional flags.
  void startControllers(const std::string& controllers, const std::vector<std::string>& flags = {});
  void stopControllers();
  // Starts the real kube-scheduler with its own permissions. Without a configuration file it uses
  // its defaults, and schedules the pods of default-scheduler.
  void startKubeScheduler(const std::string& config_file = {});
  void stopKubeScheduler();
  // Issues a new serving certificate from the same CA. The server loads it within seconds.
  void rotateServingCertificate();

  // A file in TMPDIR with the given text. The destructor deletes it.
  class TempFile {
   public:
    explicit TempFile(const std::string& text);
    ~TempFile();
    TempFile(const TempFile&) = delete;
    TempFile& operator=(const TempFile&) = delete;
    [[nodiscard]] const std::string& path() const { return path_; }

   private:
    std::string path_;
  };

 private:
  class Listener;

  ControlPlane();
  std::string script(const std::vector<std::string>& arguments);
  void endTest();

  std::string dir_;
  std::string kubectl_;
  std::map<std::string, std::string> identities_;
  std::vector<std::string> namespaces_;  // The namespaces that the running test has created.
  int namespace_count_ = 0;
  int minor_ = 0;  // Caches the result of minor(), or is 0 before the first call.
};

}  // namespace stowage::testing
