// Fuzzes the files that users give to the programs: the scheduler's configuration, and the cluster
// files, snapshots and manifests of the kubectl plugin.
#include <string>

#include "config/scheduler_config.h"
#include "fuzz/fuzz_target.h"
#include "input/manifests/manifest.h"
#include "input/read_cluster.h"
#include "input/scheduler_snapshot.h"
#include "scheduling/framework/registry.h"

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
  snapshot::Snapshot snapshot;
  input::ClusterReader reader(snapshot.objects, [&](const input::ObjectText& object) {
    if (object.kind != input::kStateKind) return takeAdmissionObject(object, snapshot);
    return input::readSchedulerState(object.json, snapshot).ok();
  });
  const base::Status status = reader.readText(input, "file");
  if (!status.ok() && status.message().find("file") == std::string::npos)
    fuzz::broken("an error does not name the file", input);
}

STOWAGE_FUZZ_TARGET(manifest_file) {
  input::TextWindow text{std::string(input)};
  input::ManifestOptions options;
  options.most_pods = 1000;  // keeps each run short
  const auto manifest = input::readManifest(text, "file", options);
  if (!manifest && manifest.error().message().empty())
    fuzz::broken("an error has no message", input);
}

}  // namespace
}  // namespace stowage
