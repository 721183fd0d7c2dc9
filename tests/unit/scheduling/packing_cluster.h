// A fixture that runs a whole scheduler with the Packing plugin, with helpers that place pods.
#pragma once

#include <gmock/gmock.h>

#include <map>
#include <memory>
#include <string>

#include "scheduling/plugins/packing/packing_args.h"
#include "testing/scheduling/scheduler_harness.h"

namespace stowage::testing {

using PodsByNode = std::map<std::string, int>;

class PackingCluster : public ::testing::Test {
 protected:
  static constexpr const char* kGpu = "nvidia.com/gpu";

  // Returns the plugin's arguments. Change them before adding the first node, or they have no
  // effect.
  scheduling::PackingArgs& args() { return options_.profile.args.edit<scheduling::PackingArgs>(); }
  SchedulerHarness& harness() {
    if (harness_ == nullptr) harness_ = std::make_unique<SchedulerHarness>(options_);
    return *harness_;
  }
  static NodeBuilder sized(const std::string& name, int cores) {
    return makeNode(name).cpu(std::to_string(cores)).memory(std::to_string(4 * cores) + "Gi");
  }
  static PodBuilder wanting(int millicores, const std::string& name = "") {
    return makePod(name)
        .cpu(std::to_string(millicores) + "m")
        .memory(std::to_string(4 * millicores) + "Mi");
  }
  void add(const kubeapi::NodePtr& node) { harness().add(node); }
  void run(int millicores, const std::string& node) {
    harness().add(wanting(millicores, "running-" + std::to_string(++pods_)).node(node));
  }
  // Schedules pods of a new controller and counts them by node. Pending pods are counted under "".
  PodsByNode place(int count, PodBuilder pod, const char* controller = "Job") {
    pod.owner(controller, "workload-" + std::to_string(++pods_));
    PodsByNode placed;
    for (int i = 0; i < count; ++i) {
      const std::string name = "pod-" + std::to_string(++pods_);
      pod.edit().meta.name = name;
      harness().add(pod.uid(name).build());
      harness().settle();
      ++placed[harness().boundTo(name)];
    }
    return placed;
  }
  PodsByNode deploy(int count, const PodBuilder& pod) { return place(count, pod, "ReplicaSet"); }

 private:
  HarnessOptions options_;
  std::unique_ptr<SchedulerHarness> harness_;
  int pods_ = 0;
};

}  // namespace stowage::testing
