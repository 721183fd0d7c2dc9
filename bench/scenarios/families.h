// Families of ordinary clusters: which nodes they have, what runs on them, and what happens over
// time. generate() makes a scenario of a family and a seed. Constants.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

namespace stowage::scenarios {

struct NodePool {
  int nodes = 0;
  int cores = 0;
  int gib = 0;
  int gpus = 0;
  bool labelled = false;  // has the label that some workloads select
  int max_pods = 110;
  const char* name = "special";  // The value of that label.
};

// What happens when the cluster has reached its load.
enum class Course : std::uint8_t {
  kNothing,
  kChurn,   // Jobs end, workloads scale, roll out and leave, and others come
  kWaves,   // the same, while the load twice falls by a third and rises again
  kShrink,  // the same, while the load falls by a third
};

// Every node runs three DaemonSets. Shares are of the workloads.
struct Family {
  std::string_view name;
  std::vector<NodePool> pools;
  double load = 0.5;    // requested share of the nodes without GPUs, by cpu or memory
  double gpu_load = 0;  // requested share of the GPUs
  double pod_size = 1;  // factor of the requests
  Course course = Course::kNothing;
  bool agents_without_requests = false;  // the DaemonSets' containers
  double without_requests = 0;
  double soft_spreading = 0;   // over zones and nodes, with ScheduleAnyway
  double anti_affinity = 0;    // required, by node
  double selecting = 0;        // one of the labelled pools
  double other_scheduler = 0;  // placed by kube-scheduler's default profile
  bool special_last = false;   // pods that need GPUs or select the pool come after all others
  int large_pods_last = 0;     // each needs three quarters of a largest node
  bool restart = false;        // of the scheduler, in the middle
  std::size_t zones = 3;
  bool cpu_bound =
      false;  // With every seed, the pods need less memory for each core than nodes have.
};

std::span<const Family> families();
// Null: there is none of this name.
const Family* findFamily(std::string_view name);
// Whether its nodes without GPUs differ in size.
bool hasMixedSizes(const Family& family);

}  // namespace stowage::scenarios
