#include "scheduling/plugins/default_preemption/default_preemption.h"

#include <fmt/format.h>

#include "scheduling/framework/registry.h"

namespace stowage::scheduling {

PluginDefinition defineDefaultPreemption() {
  using enum ExtensionPoint;
  return {{.name = "DefaultPreemption",
           .points = {kPreEnqueue, kPostFilter, kPodGroupPostFilter},
           .upstream_default = true,
           .args = config::argsOf<DefaultPreemptionArgs>(config::ArgsVersion::kBoth),
           .other_points = {kReserve}}};
}

void DefaultPreemptionArgs::read(config::ObjectReader& reader) {
  if (config::mayReadOwnArgument(reader, "spareOtherSchedulers"))
    reader.boolean("spareOtherSchedulers", spare_other_schedulers);
  reader.integer("minCandidateNodesPercentage", min_candidate_nodes_percentage, std::int64_t{0},
                 std::int64_t{100});
  reader.integer("minCandidateNodesAbsolute", min_candidate_nodes_absolute, std::int64_t{0},
                 config::kMaxInt32);
  if (min_candidate_nodes_percentage == 0 && min_candidate_nodes_absolute == 0) {
    reader.problem("minCandidateNodesPercentage", "and minCandidateNodesAbsolute are both 0",
                   "give one of them");
  }
}

void DefaultPreemptionArgs::write(config::YamlWriter& out) const {
  if (spare_other_schedulers) {
    out.text(0, "apiVersion", config::kStowageArgsVersion);
    out.value(0, "spareOtherSchedulers", true);
  }
  out.value(0, "minCandidateNodesPercentage", min_candidate_nodes_percentage);
  out.value(0, "minCandidateNodesAbsolute", min_candidate_nodes_absolute);
}

PreemptionSettings preemptionOf(const config::Profile& profile) {
  PreemptionSettings settings{profile.args.get<DefaultPreemptionArgs>()};
  for (const config::PluginUse& use : profile.at(ExtensionPoint::kPostFilter)) {
    settings.enabled = use.name == "DefaultPreemption";
    if (settings.enabled) break;
    const auto id = findPlugin(use.name);
    settings.after_others |= id && knownPlugins()[*id].pod != nullptr;
  }
  return settings;
}

}  // namespace stowage::scheduling
