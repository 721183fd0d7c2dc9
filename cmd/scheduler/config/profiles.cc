#include "cmd/scheduler/config/profiles.h"

#include <algorithm>
#include <numeric>

#include "scheduling/plugins/default_preemption/default_preemption.h"
#include "scheduling/plugins/node_resources_fit/node_resources_fit_args.h"

namespace stowage::scheduler_cmd {

std::vector<scheduling::Profile> schedulingProfiles(const config::SchedulerConfig& config) {
  std::vector<scheduling::Profile> profiles = config.profiles;
  for (scheduling::Profile& profile : profiles) {
    auto& preemption = profile.args.edit<scheduling::DefaultPreemptionArgs>();
    preemption.routes_all_namespaces =
        config.all_namespaces && !config.rebalancing.routed_to.empty();
    preemption.unrouted_namespaces = config.rebalancing.unrouted_namespaces;
    auto& ignored = profile.args.edit<scheduling::NodeResourcesFitArgs>().ignored_resources;
    for (const config::ExtenderConfig& extender : config.extenders) {
      for (const config::ExtenderResource& resource : extender.managed_resources) {
        if (resource.ignored_by_scheduler) ignored.push_back(resource.name);
      }
    }
  }
  return profiles;
}

std::vector<std::size_t> extenderOrder(const config::SchedulerConfig& config) {
  std::vector<std::size_t> order(config.extenders.size());
  std::iota(order.begin(), order.end(), std::size_t{0});
  std::stable_partition(order.begin(), order.end(),
                        [&](std::size_t i) { return !config.extenders[i].ignorable; });
  return order;
}

std::vector<scheduling::ExtenderSpec> extenderSpecs(const config::SchedulerConfig& config) {
  std::vector<scheduling::ExtenderSpec> specs;
  for (const std::size_t index : extenderOrder(config)) {
    const config::ExtenderConfig& extender = config.extenders[index];
    scheduling::ExtenderSpec& spec = specs.emplace_back();
    spec.name = extender.url_prefix;
    spec.filters = !extender.filter_verb.empty();
    spec.prioritizes = !extender.prioritize_verb.empty();
    spec.preempts = !extender.preempt_verb.empty();
    spec.binds = !extender.bind_verb.empty();
    for (const auto& resource : extender.managed_resources) {
      spec.managed_resources.emplace_back(resource.name);
    }
  }
  return specs;
}

}  // namespace stowage::scheduler_cmd
