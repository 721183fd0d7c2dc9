#include "snapshot/missing_devices.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "dra/allocator.h"
#include "scheduling/cache/pod_marks.h"
#include "shell/command.h"
#include "snapshot/claim_sources.h"

namespace stowage::snapshot {
namespace {

constexpr const char* kClaimsPlural = scheduling::watchedResource<kubeapi::ResourceClaim>().plural;
constexpr const char* kClassesPlural = scheduling::watchedResource<kubeapi::DeviceClass>().plural;
constexpr const char* kSlicesPlural = scheduling::watchedResource<kubeapi::ResourceSlice>().plural;

// Snapshots of older schedulers say that a pod has claims, but do not list them.
bool hidesClaims(const kubeapi::Pod& pod) {
  return pod.spec.has_resource_claims && pod.spec.resource_claims.empty();
}

void addAbsentClasses(const kubeapi::DeviceClaim& claim, const ClusterObjects& objects,
                      std::vector<AbsentObject>& absent) {
  for (const kubeapi::DeviceRequest& request : claim.requests) {
    for (const kubeapi::DeviceSubRequest& each : request.alternatives) {
      if (objects.find<kubeapi::DeviceClass>({}, each.device_class) == nullptr)
        absent.push_back({kClassesPlural, "DeviceClass " + each.device_class.str()});
    }
  }
}

// Leaves out one part of the request after the other. Empty: some device matches all of it.
std::string whyNothingMatches(const ClusterObjects& objects, const dra::Inventory& inventory,
                              kubeapi::DeviceSubRequest request) {
  const auto example = [&] {
    for (const kubeapi::NodePtr& node : objects.all<kubeapi::Node>()) {
      const dra::DeviceCounts counts = dra::countDevices(inventory, *node, request);
      if (counts.matching + counts.selector_errors > 0) return node->meta.name.str();
    }
    return std::string();
  };
  if (!example().empty()) return {};
  std::vector<std::string> capacities;
  for (const auto& [name, amount] : request.capacity) capacities.push_back(name.str());
  request.capacity.clear();
  if (const std::string node = example(); !node.empty())
    return fmt::format(
        "{} has such devices, but even unused ones cannot give the capacity that it asks for ({})",
        node, fmt::join(capacities, ", "));
  request.selectors.clear();
  if (const std::string node = example(); !node.empty())
    return fmt::format("{} has devices of the class {}, but the request's selectors accept none",
                       node, request.device_class.view());
  return fmt::format("no node has a usable device of the class {}, so check that its driver runs",
                     request.device_class.view());
}

}  // namespace

std::vector<AbsentObject> absentForClaims(const kubeapi::Pod& pod, const ClusterObjects& objects) {
  std::vector<AbsentObject> absent;
  if (hidesClaims(pod)) absent.push_back({kClaimsPlural, "its ResourceClaims"});
  const std::vector<ClaimSource> sources = claimSourcesOf(pod, objects);
  for (const ClaimSource& source : sources) {
    if (source.spec != nullptr) {
      addAbsentClasses(*source.spec, objects, absent);
    } else if (source.name.empty()) {
      absent.push_back(
          {kClaimTemplates.plural, "ResourceClaimTemplate " + source.entry->template_name.str()});
    } else {
      absent.push_back({kClaimsPlural, "ResourceClaim " + source.name.str()});
    }
  }
  if (!sources.empty() && objects.all<kubeapi::ResourceSlice>().empty())
    absent.push_back({kSlicesPlural, "ResourceSlices"});
  return absent;
}

std::vector<AbsentObject> unreadForDevices(const kubeapi::Pod& pod, const ClusterObjects& objects,
                                           const InputReport& input) {
  std::vector<AbsentObject> absent = absentForClaims(pod, objects);
  if (absent.empty() && objects.all<kubeapi::ResourceSlice>().empty() &&
      asksForDevices(pod, objects))
    absent.push_back({kSlicesPlural, "ResourceSlices"});
  std::erase_if(absent, [&](const auto& each) { return !input.unread.contains(each.resource); });
  return absent;
}

bool lacksClaimsInUse(const ClusterObjects& objects) {
  return std::ranges::any_of(objects.all<kubeapi::Pod>(), [&](const kubeapi::PodPtr& pod) {
    const auto absent = [](const ClaimSource& source) { return source.claim == nullptr; };
    return !pod->spec.node_name.empty() && !kubeapi::isTerminal(*pod) &&
           (hidesClaims(*pod) || std::ranges::any_of(claimSourcesOf(*pod, objects), absent));
  });
}

std::string whyDevicesMayBeTaken(const Snapshot& snapshot) {
  if (!snapshot.input.unread.contains(kClaimsPlural) || !lacksClaimsInUse(snapshot.objects))
    return {};
  return "the input lacks the ResourceClaims of running pods, so their devices look free";
}

std::string whyNoDeviceMatches(const kubeapi::Pod& pod, const ClusterObjects& objects) {
  dra::Inventory inventory;
  for (const auto& each : objects.all<kubeapi::DeviceClass>()) inventory.set(each->meta.name, each);
  for (const auto& each : objects.all<kubeapi::ResourceSlice>())
    inventory.set(each->meta.name, each);
  for (const ClaimSource& source : claimSourcesOf(pod, objects)) {
    if (source.claim == nullptr || source.claim->allocation != nullptr) continue;
    for (const kubeapi::DeviceRequest& request : source.spec->requests) {
      for (const kubeapi::DeviceSubRequest& each : request.alternatives) {
        const std::string why = whyNothingMatches(objects, inventory, each);
        if (why.empty()) continue;
        return fmt::format("No device matches the request {}{}: {}. See {}.", request.name.view(),
                           request.first_available ? "/" + each.name.str() : "", why,
                           shell::kubectl("get resourceslices -o yaml").text());
      }
    }
  }
  return {};
}

std::string saveDevicesCommand() {
  return shell::kubectl("get deviceclasses,resourceslices,resourceclaims,resourceclaimtemplates")
      .flag("-A -o json")
      .savedAs("devices.json")
      .text();
}

}  // namespace stowage::snapshot
