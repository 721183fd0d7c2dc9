#include "conventions/volume_names.h"

#include <algorithm>
#include <initializer_list>
#include <string>
#include <string_view>

#include "conventions/pod_marks.h"

namespace stowage::conventions {
namespace {

// The words of a name are separated by hyphens, and may have a plural or "dir" appended.
bool nameHasWord(const base::Symbol& name, std::initializer_list<std::string_view> words) {
  const std::string text = "-" + name.str() + "-";
  for (const std::string_view word : words) {
    for (const char* ending : {"-", "s-", "dir-"}) {
      if (text.find("-" + std::string(word) + ending) != std::string::npos) return true;
    }
  }
  return false;
}

bool isPartOfPlatform(const kubeapi::Pod& pod) {
  const std::string_view ns = pod.meta.ns.view();
  return ns == "kube-system" || ns == "gmp-system" || ns.starts_with("gke-") ||
         ns.starts_with("openshift-");
}

bool isNodeAgent(const kubeapi::Pod& pod) {
  // Storage systems are often installed in kube-system, so that namespace proves nothing.
  return (isPartOfPlatform(pod) && pod.meta.ns.view() != "kube-system") ||
         nameHasWord(
             pod.meta.name,
             {"agent",      "collector", "csi",           "pdcsi",     "cni",      "exporter",
              "plugin",     "log",       "logging",       "calico",    "cilium",   "flannel",
              "ztunnel",    "fluent",    "fluentd",       "fluentbit", "promtail", "alloy",
              "vector",     "filebeat",  "metricbeat",    "auditbeat", "datadog",  "newrelic",
              "cloudwatch", "otel",      "opentelemetry", "falco",     "netdata"});
}

bool isNamedForData(const kubeapi::LocalVolume& volume) {
  return nameHasWord(volume.name, {"data", "db", "database", "storage", "store"});
}

// Nearly every DaemonSet has a hostPath, so only positive evidence counts.
bool storesDataOfDaemon(const kubeapi::Pod& pod, const kubeapi::LocalVolume& volume) {
  if (!volume.host_path || volume.socket_or_read_only) return false;
  return (isNamedForData(volume) ||
          nameHasWord(pod.meta.name, {"portworx", "longhorn", "glusterfs", "storageos", "linstor",
                                      "minio", "garage", "seaweedfs"})) &&
         !isNodeAgent(pod);
}

}  // namespace

bool mayHoldLastingData(const kubeapi::Pod& pod, const kubeapi::LocalVolume& volume) {
  if (volume.in_memory) return false;
  if (belongsToNode(pod)) return storesDataOfDaemon(pod, volume);
  if (isNamedForData(volume)) return true;
  if (nameHasWord(volume.name, {"tmp", "temp", "scratch", "run", "sock", "socket"})) return false;
  if (volume.host_path) {
    return !nameHasWord(volume.name,
                        {"proc", "procfs", "sys", "sysfs", "rootfs", "cgroup", "kubelet", "varlog",
                         "varlibdockercontainer", "dockersock", "localtime", "timezone"});
  }
  // Init containers and sidecars fill such volumes again in each new pod. Only its owner knows
  // whether the "cache" of an application is expendable.
  return !isPartOfPlatform(pod) &&
         !nameHasWord(volume.name, {"config", "conf", "cert", "tls", "token", "secret", "plugin",
                                    "bin", "script", "empty", "shm", "dshm"});
}

}  // namespace stowage::conventions
