#include "explain/provisioning.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/near_name.h"
#include "explain/claims.h"
#include "explain/object_text.h"
#include "input/missing_input.h"
#include "kubeapi/kept_annotations.h"
#include "scheduling/volumes/csi_migration.h"
#include "scheduling/volumes/storage_state.h"
#include "shell/command.h"

namespace stowage::explain {
namespace {

// Kubernetes passes the work of its former built-in provisioners to CSI drivers.
Symbol driverOf(const kubeapi::StorageClass& storage_class) {
  const auto* plugin = scheduling::migratedProvisioner(storage_class.provisioner.view());
  return plugin != nullptr ? Symbol(plugin->driver) : storage_class.provisioner;
}

// Returns whether no node has this CSI driver. Returns false for other provisioners, which do not
// register on nodes, and if no CSINode was read.
bool isMissingDriver(const Symbol& driver, const snapshot::ClusterObjects& objects) {
  const auto& nodes = objects.all<kubeapi::CsiNode>();
  return driver.view().find("csi") != std::string_view::npos && !nodes.empty() &&
         std::ranges::none_of(nodes, [&](const auto& node) {
           return std::ranges::count(node->drivers, driver, &kubeapi::CsiNodeDriver::name) > 0;
         });
}

std::string whyNoClass(const kubeapi::PersistentVolumeClaim& claim,
                       const snapshot::ClusterObjects& objects) {
  std::vector<std::string> classes;
  bool has_default = false;
  for (const auto& each : objects.all<kubeapi::StorageClass>()) {
    classes.push_back(each->meta.name.str());
    for (const auto key : {kubeapi::kDefaultStorageClass, kubeapi::kBetaDefaultStorageClass}) {
      const Symbol* value = each->meta.annotations.find(key);
      has_default |= value != nullptr && value->view() == "true";
    }
  }
  const std::string known =
      classes.empty() ? "" : " (the cluster has " + input::firstFewNames(classes) + ")";
  if (const Symbol name = scheduling::classOf(claim); !name.empty()) {
    const std::string near = base::nearestName(name.view(), classes);
    return fmt::format("names the StorageClass {}, which does not exist{}", name.view(),
                       near.empty() ? known : " (did you mean " + near + "?)");
  }
  if (claim.storage_class)
    return "has an empty storageClassName, so it needs an existing PersistentVolume";
  return has_default ? "has not been given the default StorageClass yet"
                     : "names no StorageClass, and no default StorageClass was found" + known;
}

// Continues the sentence "claim data ...".
std::string whyNoVolume(const kubeapi::StorageClass& storage_class,
                        const snapshot::ClusterObjects& objects) {
  const Symbol driver = driverOf(storage_class);
  const std::string_view name = storage_class.meta.name.view();
  if (driver.empty() || driver.view() == "kubernetes.io/no-provisioner")
    return fmt::format("needs an existing PersistentVolume, because StorageClass {} creates none",
                       name);
  if (isMissingDriver(driver, objects))
    return fmt::format(
        "needs the CSI driver {} of StorageClass {}, which is not installed on any node",
        driver.view(), name);
  return fmt::format(
      "has no volume yet: check that the provisioner {} of StorageClass {} is installed and "
      "running",
      driver.view(), name);
}

}  // namespace

void explainProvisioning(const ClusterFacts& facts, const kubeapi::Pod& pod, Explanation& out) {
  const snapshot::ClusterObjects& objects = facts.objects();
  const kubeapi::Condition* last = kubeapi::findCondition(pod.status.conditions, "PodScheduled");
  const bool binding_failed =
      last != nullptr && last->message.find("\"VolumeBinding\"") != std::string::npos;
  for (const PodClaim& each : claimsOf(objects, pod)) {
    if (each.claim == nullptr || !each.claim->volume_name.empty()) continue;
    const auto storage_class =
        objects.find<kubeapi::StorageClass>({}, scheduling::classOf(*each.claim));
    const std::string why =
        fmt::format("claim {} {}", each.name.view(),
                    storage_class == nullptr ? whyNoClass(*each.claim, objects)
                                             : whyNoVolume(*storage_class, objects));
    if (!each.waits_for_pod || storage_class == nullptr) {
      out.sentence += "; " + why;
      continue;
    }
    if (!binding_failed && !isMissingDriver(driverOf(*storage_class), objects)) continue;
    if (out.outcome == Outcome::kFits) {
      out.outcome = Outcome::kFitsNowhere;
      out.sentence = fmt::format("{} waits for a volume: {}", podName(pod), why);
      out.notes.push_back(
          fmt::format("Node {} would take the pod once the volume exists.", out.node.view()));
      out.node = {};
      out.ranking.clear();
      out.scores.clear();
      out.autoscaler = HelpVerdict{false, "a new node does not provide the volume"};
    } else {
      out.notes.push_back("In addition, " + why + ".");
    }
    out.notes.push_back("The events of the claim say more: " + shell::kubectl("describe pvc")
                                                                   .arg(each.name.view())
                                                                   .inNamespace(pod.meta.ns.view())
                                                                   .text());
  }
}

}  // namespace stowage::explain
