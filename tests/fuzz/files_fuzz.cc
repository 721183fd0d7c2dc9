// The files that users give to the programs: the scheduler's configuration, and the plugin's
// clusters, snapshots and manifests.
#include <string>

#include "config/scheduler_config.h"
#include "fuzz/fuzz_target.h"
#include "scheduling/framework/registry.h"
#include "simulation/manifest.h"
#include "simulation/read_cluster.h"
#include "simulation/scheduler_snapshot.h"

namespace stowage {
namespace {

STOWAGE_FUZZ_TARGET(scheduler_config) {
  const config::PluginCatalogue& plugins = scheduling::pluginCatalogue();
  const auto read = config::loadSchedulerConfig(input, "file", plugins);
  if (!read) return;
  const std::string written = config::schedulerConfigYaml(*read, plugins);
  const auto again = config::loadSchedulerConfig(written, "file", plugins);
  if (!again || config::schedulerConfigYaml(*again, plugins) != written)
    fuzz::broken("the configuration in effect does not read back", input);
}

STOWAGE_FUZZ_TARGET(cluster_file) {
  simulation::Snapshot snapshot;
  simulation::ClusterReader reader(snapshot.objects, [&](const simulation::ObjectText& object) {
    if (object.kind != simulation::kStateKind) return takeAdmissionObject(object, snapshot);
    return simulation::readSchedulerState(object.json, snapshot).ok();
  });
  const base::Status status = reader.readText(input, "file");
  if (!status.ok() && status.message().find("file") == std::string::npos)
    fuzz::broken("an error does not name the file", input);
}

STOWAGE_FUZZ_TARGET(manifest_file) {
  simulation::TextWindow text{std::string(input)};
  simulation::ManifestOptions options;
  options.most_pods = 1000;  // keeps each run short
  const auto manifest = simulation::readManifest(text, "file", options);
  if (!manifest && manifest.error().message().empty())
    fuzz::broken("an error has no message", input);
}

}  // namespace
}  // namespace stowage
