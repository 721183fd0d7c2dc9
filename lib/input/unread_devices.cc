#include "input/unread_devices.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "scheduling/cache/pod_marks.h"
#include "snapshot/missing_devices.h"

namespace stowage::input {

std::set<std::string> unreadDeviceResources(const snapshot::ClusterObjects& objects,
                                            const ReadReport& report, Origin origin) {
  std::set<std::string> unread;
  const auto judge = [&]<typename T>(const scheduling::WatchedResource<T>& resource) {
    bool read =
        !objects.all<T>().empty() ||
        std::ranges::count(report.lists, std::string(resource.kind) + "List", &ListRead::kind) > 0;
    if (origin == Origin::kApiServer) {
      read =
          !report.refusals.if_used.contains(fmt::format("{}.{}", resource.plural, resource.group));
    } else if (origin == Origin::kScheduler && !std::is_same_v<T, kubeapi::ResourceClaimTemplate>) {
      // The chart grants these permissions together, so one DeviceClass shows that all were read.
      read = read || !objects.all<kubeapi::DeviceClass>().empty();
    }
    if (!read) unread.insert(resource.plural);
  };
  judge(scheduling::watchedResource<kubeapi::DeviceClass>());
  judge(scheduling::watchedResource<kubeapi::ResourceSlice>());
  judge(scheduling::watchedResource<kubeapi::ResourceClaim>());
  judge(snapshot::kClaimTemplates);
  if (origin != Origin::kApiServer && snapshot::lacksClaimsInUse(objects))
    unread.insert(scheduling::watchedResource<kubeapi::ResourceClaim>().plural);
  return unread;
}

std::vector<snapshot::MissingInput> missingDevices(const snapshot::ClusterObjects& objects,
                                                   const ReadReport& report, Origin origin) {
  const snapshot::InputReport input{{}, {}, unreadDeviceResources(objects, report, origin)};
  std::set<std::string> resources;
  std::size_t pods = 0;
  for (const kubeapi::PodPtr& pod : objects.all<kubeapi::Pod>()) {
    if (kubeapi::isTerminal(*pod) || !scheduling::hasResourceClaims(*pod)) continue;
    const std::vector<snapshot::AbsentObject> unread =
        snapshot::unreadForDevices(*pod, objects, input);
    for (const snapshot::AbsentObject& each : unread) resources.insert(each.resource);
    if (!unread.empty()) ++pods;
  }
  std::vector<snapshot::MissingInput> gaps;
  const bool live = origin == Origin::kApiServer;
  if (pods > 0) {
    gaps.push_back(
        {.message = fmt::format("{} the {} of {} pod{} (running ones keep their nodes)",
                                live ? "the API server refuses to list" : "the files lack",
                                fmt::join(resources, ", "), pods, pods == 1 ? "" : "s"),
         .command = live ? "" : snapshot::saveDevicesCommand(),
         .only_for_placing = true});
  }
  if (!objects.all<kubeapi::ResourceSlice>().empty() &&
      report.refusals.if_used.contains("devicetaintrules.resource.k8s.io")) {
    gaps.push_back({.message = "the API server refuses to list devicetaintrules; the answer "
                               "assumes that there are none",
                    .only_for_placing = true});
  }
  return gaps;
}

}  // namespace stowage::input
