// Recognises a node that has the requested hardware, but whose device plugin does not offer it.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string_view>

#include "base/text.h"
#include "explain/causes/causes.h"
#include "explain/node_distance.h"
#include "explain/object_text.h"
#include "input/missing_input.h"
#include "shell/command.h"

namespace stowage::explain {
namespace {

struct GpuVendor {
  std::string_view resource;
  std::string_view name;    // The vendor as it appears in the label values of clouds.
  std::string_view pci_id;  // The vendor as it appears in Node Feature Discovery's labels.
};
constexpr std::array kGpuVendors = {GpuVendor{"nvidia.com/gpu", "nvidia", "10de"},
                                    GpuVendor{"amd.com/gpu", "amd", "1002"}};

bool isLabelOfDevice(std::string_view key, std::string_view value, std::string_view resource) {
  if (value == "false" || value == "0") return false;
  // Labels such as nvidia.com/gpu.present and amd.com/gpu.family show the hardware. The labels
  // gpu.deploy.* do not, because they only configure the GPU Operator.
  if (key == resource || (key.starts_with(fmt::format("{}.", resource)) &&
                          key.find(".deploy.") == std::string_view::npos))
    return true;
  const auto has = [&](std::string_view word) { return key.find(word) != std::string_view::npos; };
  return std::ranges::any_of(kGpuVendors, [&](const GpuVendor& vendor) {
    if (vendor.resource != resource) return false;
    if (key.starts_with("feature.node.kubernetes.io/"))
      return (has("/pci-") && has(vendor.pci_id)) || has(fmt::format("/{}-gpu", vendor.name));
    return (has("accelerator") || has("gpu")) && base::lowerCase(value).starts_with(vendor.name);
  });
}

// A plugin that shares or partitions its GPUs offers them under another name.
bool offersUnderOtherName(const NodeFacts& node, std::string_view resource) {
  const bool of_nvidia = resource.starts_with("nvidia.com/");
  return std::ranges::any_of(node.allocatable, [&](const auto& each) {
    const std::string_view name = each.first.view();
    return each.second > 0 && name.starts_with(of_nvidia ? "nvidia.com/" : resource);
  });
}

// The kubelet keeps listing a resource whose plugin is gone, or whose devices are unhealthy.
bool hasUnofferedDevice(const NodeFacts& node, const Shortage& lack) {
  const std::string_view resource = lack.resource.view();
  if (lack.allocatable > 0 || !kubeapi::isExtendedResource(resource) ||
      offersUnderOtherName(node, resource))
    return false;
  return kubeapi::findResource(node.node->allocatable, lack.resource) != nullptr ||
         std::ranges::count(node.node->taints, lack.resource, &kubeapi::Taint::key) > 0 ||
         std::ranges::any_of(node.node->meta.labels, [&](const auto& label) {
           return isLabelOfDevice(label.first.view(), label.second.view(), resource);
         });
}

Remedy repairPlugin(const NodeFacts& node, const Shortage& lack) {
  const std::string_view name = node.node->meta.name.view();
  Remedy remedy;
  remedy.kind = "device plugin";
  remedy.harm = Harm::kAddition;
  remedy.cost = 3;
  remedy.step = {Subject::kNode,
                 fmt::format("start or repair the device plugin on node {}, so that it offers {} "
                             "free {}; look for its pod",
                             name, amountText(lack.resource, lack.asked), lack.resource.view()),
                 shell::kubectl("get pods -A")
                     .flag("--field-selector", fmt::format("spec.nodeName={}", name))
                     .text()};
  // Pods that got their devices before the plugin failed keep them.
  std::int64_t amount = lack.asked;
  for (const auto& [resource, requested] : node.requested) {
    if (resource == lack.resource) amount = kubeapi::saturatingAdd(amount, requested);
  }
  remedy.node = [resource = lack.resource, amount](kubeapi::Node& changed) {
    kubeapi::ResourceList& list = changed.allocatable;
    std::erase_if(list, [&](const auto& each) { return each.first == resource; });
    const auto behind =
        std::ranges::find_if(list, [&](const auto& each) { return resource < each.first; });
    list.emplace(behind, resource, quantityOf(resource, amount));
  };
  return remedy;
}

}  // namespace

std::optional<Cause> brokenDevicePlugin(const StuckPod& stuck) {
  constexpr std::size_t kMaxAttempts = 4;
  Cause cause;
  std::vector<std::string> nodes;
  for (const scheduling::NodeFinding& finding : stuck.found.nodes) {
    const NodeFacts* node = stuck.facts.find(finding.node);
    if (node == nullptr || finding.code == ReasonCode::kNotNamed || finding.facts.node_affinity ||
        !finding.facts.node_selector.empty())
      continue;
    Remedies repairs;
    for (const Shortage& lack : shortagesOf(finding.facts)) {
      if (!hasUnofferedDevice(*node, lack)) continue;
      repairs.push_back(repairPlugin(*node, lack));
      if (std::ranges::count(cause.missing_devices, lack.resource) == 0)
        cause.missing_devices.push_back(lack.resource);
    }
    if (repairs.empty()) continue;
    nodes.push_back(finding.node.str());
    if (cause.attempts.size() < kMaxAttempts) cause.attempts.push_back({node, std::move(repairs)});
  }
  if (nodes.empty()) return std::nullopt;
  cause.sentence =
      fmt::format("{}; {} should have {}, but no device plugin offers it there", stuck.sentence,
                  input::firstFewNames(nodes), cause.missing_devices.front().view());
  cause.notes.emplace_back(
      "A device plugin offers nothing if its pod does not run on the node, if it finds no driver, "
      "or if the devices are unhealthy.");
  return cause;
}

}  // namespace stowage::explain
