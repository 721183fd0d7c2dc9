#include "check/file_input.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

#include "base/version.h"
#include "check/routing_risks.h"
#include "check/rules.h"
#include "check/running_programs.h"
#include "snapshot/autoscaler_status.h"
#include "snapshot/pod_moves.h"

namespace stowage::check {

CheckInput inputFromFiles(const snapshot::Snapshot& snapshot) {
  const snapshot::ClusterObjects& objects = snapshot.objects;
  const snapshot::ControlPlaneSigns& signs = snapshot.input.control_plane_signs;
  CheckInput input;
  input.from_files = true;
  input.now = snapshot.taken;
  input.own_version = base::version();
  input.published_at = base::publishedAt();
  input.server_minor = signs.newest_kubelet_minor;
  input.pod_webhooks_unread = signs.webhook_configurations.empty();
  for (const std::string& configuration : signs.webhook_configurations)
    std::ranges::copy(namespacesOfPodWebhooks(configuration),
                      std::back_inserter(input.pod_webhook_namespaces));
  const auto& status = snapshot.autoscaler_status;
  input.movers.cluster_autoscaler = podRunning("cluster-autoscaler", objects) != nullptr ||
                                    (status != nullptr && !status->groups.empty());
  // GKE and AKS run Cluster Autoscaler outside the cluster, so only its status would show it.
  input.movers.autoscaler_unread =
      status == nullptr && std::ranges::any_of(objects.all<kubeapi::Node>(), [](const auto& node) {
        return node->meta.labels.find("cloud.google.com/gke-nodepool") != nullptr ||
               node->meta.labels.find("kubernetes.azure.com/agentpool") != nullptr;
      });
  if (const kubeapi::PodPtr pod = podRunning("descheduler", objects))
    input.movers.descheduler = snapshot::workloadNameOf(*pod);
  input.programs_unread = std::ranges::any_of(objects.all<kubeapi::Pod>(), [](const auto& pod) {
    return !stowageComponentOf(*pod).empty();
  });
  input.unread.emplace_back(
      input.programs_unread
          ? "Stowage is installed, but its health, settings and permissions were not checked. Run "
            "the check on the live cluster for these, and for the helm command"
          : "files do not show the settings of autoscalers, CronJobs that move pods, or admission "
            "policies, so these were not checked");
  if (!input.programs_unread && input.server_minor > 0 && input.server_minor < kOldestServerMinor)
    input.unread.push_back(fmt::format(
        "the nodes run Kubernetes 1.{}, and Stowage needs an API server of 1.{} or newer",
        input.server_minor, kOldestServerMinor));
  return input;
}

}  // namespace stowage::check
