#include "scheduling/plugins/random/random_args.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <limits>
#include <string_view>

#include "scheduling/framework/registry.h"

namespace stowage::scheduling {
namespace {

bool ratesNodes(const PluginDefinition& plugin) {
  return plugin.score != nullptr && plugin.score_role == config::ScoreRole::kRatesNodes;
}

std::vector<std::string> choices() {
  std::vector<std::string> names = {std::string(kFewestPods), std::string(kFewestPodsPerCapacity)};
  for (const PluginDefinition& plugin : knownPlugins()) {
    if (ratesNodes(plugin)) names.emplace_back(plugin.name);
  }
  return names;
}

}  // namespace

void RandomArgs::read(config::ObjectReader& reader) {
  reader.integer("d", d, std::int64_t{1}, std::int64_t{1000});
  reader.integer("seed", seed, std::int64_t{0}, std::numeric_limits<std::int64_t>::max());
  reader.describeChoices("best", choices());
  if (!reader.text("best", best) || best == kFewestPods || best == kFewestPodsPerCapacity) return;
  const auto id = findPlugin(best);
  if (id && ratesNodes(knownPlugins()[*id])) return;
  const bool preference = id && knownPlugins()[*id].score_role == config::ScoreRole::kPreference;
  reader.problem("best",
                 preference
                     ? fmt::format("{} is already applied before the random nodes are chosen", best)
                     : fmt::format("is {}", config::quoted(best)),
                 fmt::format("give one of {}", fmt::join(choices(), ", ")));
}

void RandomArgs::write(config::YamlWriter& out) const {
  out.text(0, "apiVersion", config::kStowageArgsVersion);
  out.value(0, "d", d);
  out.value(0, "seed", seed);
  out.text(0, "best", best);
}

}  // namespace stowage::scheduling
