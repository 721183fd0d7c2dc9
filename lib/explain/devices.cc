#include "explain/devices.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>

#include "explain/object_text.h"
#include "snapshot/claim_sources.h"
#include "snapshot/missing_devices.h"

namespace stowage::explain {
namespace {

std::string requestText(const scheduling::DeviceFact& request) {
  const auto& counts = request.counts;
  std::string text =
      fmt::format("{} asks for {}: {} matching", request.request,
                  request.asked ? std::to_string(*request.asked) : "all", counts.matching);
  for (const auto& [count, what] : {std::pair(counts.tainted, "tainted"),
                                    {counts.in_use, "in use"},
                                    {counts.in_unusable_pools, "in incomplete or invalid pools"},
                                    {counts.selector_errors, "with a selector error"}}) {
    if (count > 0) text += fmt::format(", {} {}", count, what);
  }
  if (const auto usable = counts.tainted + counts.in_use + counts.free; counts.matching > usable) {
    text += fmt::format(
        ", {} that need a kubelet with DRAOptionalNodeOperations, or a feature that Stowage lacks",
        counts.matching - usable);
  }
  return text;
}

bool hasRequestWithoutMatch(const Explanation& found) {
  std::map<std::string, bool> matched;
  for (const scheduling::NodeFinding& node : found.nodes) {
    for (const scheduling::DeviceFact& each : node.facts.devices)
      matched[each.request] |= each.counts.matching + each.counts.selector_errors > 0;
  }
  return std::ranges::any_of(matched, [](const auto& each) { return !each.second; });
}

}  // namespace

std::int64_t shortfallOf(const scheduling::DeviceFact& request) {
  const auto all = static_cast<std::int64_t>(std::max<std::size_t>(request.counts.matching, 1));
  const auto free = static_cast<std::int64_t>(request.counts.free);
  return std::max(request.asked.value_or(all), free) - free;
}

std::string deviceDetail(const scheduling::FilterFacts& found) {
  std::vector<std::string> parts;
  for (const scheduling::DeviceFact& each : found.devices) {
    if (shortfallOf(each) > 0 || each.counts.selector_errors + each.counts.in_unusable_pools > 0)
      parts.push_back(requestText(each));
  }
  if (parts.empty())
    return "enough devices are free, but no set was found that meets all requests and constraints";
  return fmt::format("{}", fmt::join(parts, "; "));
}

std::string claimsElsewhere(const snapshot::ClusterObjects& objects, const kubeapi::Pod& pod,
                            const kubeapi::Node& node) {
  std::vector<std::string> names;
  for (const snapshot::ClaimSource& source : snapshot::claimSourcesOf(pod, objects)) {
    if (source.claim == nullptr || source.claim->allocation == nullptr) continue;
    const auto& selector = source.claim->allocation->node_selector;
    if (selector && !kubeapi::matches(*selector, node.meta.labels, node.meta.name))
      names.push_back(source.name.str());
  }
  return names.empty() ? "" : fmt::format("the devices of claim {} are elsewhere", listed(names));
}

bool haveEquivalentClaims(const snapshot::ClusterObjects& objects, const kubeapi::Pod& a,
                          const kubeapi::Pod& b) {
  const auto is_unallocated = [](const kubeapi::ResourceClaimPtr& claim) {
    return claim != nullptr && claim->allocation == nullptr && !claim->meta.deletion_time;
  };
  return std::ranges::equal(snapshot::claimSourcesOf(a, objects),
                            snapshot::claimSourcesOf(b, objects),
                            [&](const auto& one, const auto& other) {
                              return (!one.name.empty() && one.name == other.name) ||
                                     (is_unallocated(one.claim) && is_unallocated(other.claim) &&
                                      *one.spec == *other.spec);
                            });
}

void addDeviceNotes(const snapshot::Snapshot& snapshot, const kubeapi::Pod& pod, Explanation& out) {
  const auto has_error = [](const scheduling::NodeFinding& node) {
    return node.code == ReasonCode::kDevices &&
           std::ranges::any_of(node.facts.devices,
                               [](const auto& each) { return each.counts.selector_errors > 0; });
  };
  if (!out.device_error.empty()) {
    out.notes.push_back("The search for devices fails: " + out.device_error);
  } else if (std::ranges::any_of(out.nodes, has_error)) {
    out.notes.emplace_back(
        "A selector fails on some devices. Stowage skips their nodes; kube-scheduler may place the "
        "pod nowhere.");
  }
  if (out.node.empty() && hasRequestWithoutMatch(out)) {
    const std::string why = snapshot::whyNoDeviceMatches(pod, snapshot.objects);
    if (!why.empty()) out.notes.push_back(why);
  }
  if (out.frees_claims)
    out.notes.emplace_back(
        "One of its claims holds devices that no pod uses. The scheduler frees them and tries "
        "again, so the pod may fit without a change.");
  if (snapshot.input.unread.contains(snapshot::kClaimTemplates.plural)) return;
  for (const snapshot::ClaimSource& source : snapshot::claimSourcesOf(pod, snapshot.objects)) {
    if (source.name.empty() && source.spec == nullptr)
      out.notes.push_back(fmt::format("Its ResourceClaimTemplate {} does not exist.",
                                      source.entry->template_name.view()));
  }
}

}  // namespace stowage::explain
