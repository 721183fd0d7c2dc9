// A backup stores each pod's schedulerName, which cannot be changed after the restore.
#include <fmt/format.h>

#include <array>
#include <string_view>
#include <utility>

#include "check/rules.h"
#include "check/running_programs.h"

namespace stowage::check {

void checkBackups(const snapshot::Snapshot& snapshot, std::vector<CheckFinding>& out) {
  // Each tool is listed with the name of an image. OpenShift's OADP and Azure Backup use Velero.
  constexpr auto kTools = std::to_array<std::pair<std::string_view, const char*>>({
      {"velero", "Velero"},
      {"velero-rhel8", "Velero"},
      {"velero-rhel9", "Velero"},
      {"kasten-images/executor", "Kasten"},
      {"kubestash", "KubeStash"},
      {"stash-enterprise", "Stash"},
      {"stashed/stash", "Stash"},
      {"k8s-triliovault-operator", "Trilio"},
      {"px-backup", "Portworx Backup"},
  });
  for (const auto& [image, name] : kTools) {
    if (podRunning(image, snapshot.objects) == nullptr) continue;
    out.push_back(
        {Severity::kNote, "backups",
         fmt::format(
             "{} makes backups. Pods that name Stowage or were routed to it stay pending if "
             "you restore them into a cluster without Stowage",
             name),
         "install Stowage before a restore, or let the restore reset schedulerName "
         "(docs/guides/routing.md#backups). StatefulGroups need the operator in any case"});
    return;
  }
}

}  // namespace stowage::check
