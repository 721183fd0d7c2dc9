// packing_live_workload: draws pods from an openb trace, places them by the replay, and prints both
// as JSON, so that run.py can give the same pods to a real scheduler. Only pods that ask for whole
// GPUs or none take part: the API has no shares of devices.
//   packing_live_workload --data FOLDER [--list NAME] [--percent P] [--seed S]
#include <algorithm>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <map>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "replay/openb.h"
#include "replay/policy.h"
#include "replay/replay.h"

namespace stowage::packing_live {
namespace {

using Json = nlohmann::json;
using replay::kDeviceShares;
using replay::kOpenbGpu;
using replay::Workload;

// In the units of the API: milli-cores, bytes, devices.
Json amountsJson(const Workload::Amounts& amounts) {
  return {{"cpu", amounts[0]}, {"memory", amounts[1]}, {"gpu", amounts[kOpenbGpu] / kDeviceShares}};
}

Json workloadJson(const Workload& workload) {
  Json out = {{"nodes", Json::array()}, {"shapes", Json::array()}, {"pods", Json::array()}};
  for (const Workload::Node& node : workload.nodes) {
    out["nodes"].push_back(amountsJson(node.amounts));
    out["nodes"].back()["kind"] = node.kind;
  }
  for (const Workload::Shape& shape : workload.shapes) {
    out["shapes"].push_back(amountsJson(shape.amounts));
    out["shapes"].back()["kinds"] = shape.kinds;
  }
  for (const Workload::Pod& pod : workload.pods) out["pods"].push_back(pod.shape);
  return out;
}

// The number of each pod's node; null for a pod that fits nowhere.
Json nodesOfPods(const Workload& workload, const std::string& policy, std::uint64_t seed) {
  Json nodes = Json::array();
  replay::replay(
      workload, *replay::findPolicy(policy), seed,
      [&](const Workload::Event& event, const replay::Progress&, const replay::Cluster& cluster) {
        const replay::NodeIndex node = cluster.nodeOf(event.pod);
        nodes.push_back(node == placement::kNoNode ? Json() : Json(node));
        return true;
      });
  return nodes;
}

int run(const std::map<std::string, std::string>& options) {
  const std::string& folder = options.at("--data");
  auto trace = replay::readOpenb(folder, options.at("--list"));
  if (!trace) {
    std::fprintf(stderr, "%s\n", trace.error().toString().c_str());
    return 1;
  }
  std::erase_if(trace->pods, [&](std::uint32_t shape) {
    return trace->cluster.shapes[shape].amounts[kOpenbGpu] % kDeviceShares != 0;
  });
  const std::uint64_t seed = std::strtoull(options.at("--seed").c_str(), nullptr, 10);
  const Workload workload =
      replay::drawOpenb(*trace, std::strtod(options.at("--percent").c_str(), nullptr), seed);
  Json out = workloadJson(workload);
  for (const char* policy : {"Packing/Pack", "Packing/Consolidate"}) {
    out["placed"][policy] = nodesOfPods(workload, policy, seed);
  }
  std::printf("%s\n", out.dump().c_str());
  return 0;
}

}  // namespace
}  // namespace stowage::packing_live

int main(int argc, char** argv) {
  std::map<std::string, std::string> options = {
      {"--data", ""}, {"--list", "default"}, {"--percent", "100"}, {"--seed", "1"}};
  bool good = argc % 2 == 1;
  for (int i = 1; good && i < argc; i += 2) {
    good = options.contains(argv[i]);
    if (good) options[argv[i]] = argv[i + 1];
  }
  if (!good || options["--data"].empty()) {
    std::fprintf(stderr,
                 "usage: packing_live_workload --data FOLDER [--list NAME] [--percent P] "
                 "[--seed S]\n");
    return 2;
  }
  return stowage::packing_live::run(options);
}
