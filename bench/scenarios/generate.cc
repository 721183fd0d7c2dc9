#include <algorithm>
#include <array>
#include <cmath>
#include <numbers>
#include <string>
#include <utility>

#include "base/rng.h"
#include "scenarios/objects.h"
#include "scenarios/scenario.h"

namespace stowage::scenarios {
namespace {

using Kind = Scenario::Workload::Kind;
using Step = Scenario::Step;

constexpr std::array kCores = {0.05, 0.1, 0.1, 0.25, 0.25, 0.5, 0.5, 1.0, 1.0, 2.0, 3.0};
constexpr std::array kGibPerCore = {1.0, 2.0, 2.0, 4.0, 4.0, 8.0};
// Of all workloads of a cluster: some clusters run out of cpu first, and others of memory.
constexpr std::array kMemoryFactors = {0.75, 1.0, 1.25, 1.5};
constexpr std::array kReplicas = {1, 1, 2, 2, 2, 3, 3, 3, 4, 5, 6, 8, 12, 20, 30};
constexpr std::array kGpus = {1.0, 1.0, 1.0, 2.0, 4.0};
constexpr std::array kCoresPerGpu = {4.0, 6.0, 8.0, 10.0};
// A course has so many phases. In each, a twentieth of the workloads change.
constexpr int kPhases = 40;

class Generator {
 public:
  Generator(const Family& family, std::uint64_t seed, double scale)
      : family_(family),
        rng_(seed),
        scale_(scale),
        memory_factor_(family.cpu_bound ? kMemoryFactors.front() : pick(kMemoryFactors)) {
    addNodes(seed % 2 == 0);
    fill(family.load);
    addLargePods();
    if (family.special_last) {
      std::ranges::stable_partition(scenario_.steps, [&](const Step& step) {
        const Scenario::Workload& workload = scenario_.workloads[step.workload];
        return workload.requests.gpus == 0 && workload.pod.spec.node_selector.empty();
      });
    }
    if (family.course == Course::kNothing) {
      scenario_.steps.push_back({.kind = Step::Kind::kMeasure});
    } else {
      for (int phase = 1; phase <= kPhases; ++phase) addPhase(phase);
    }
    if (family.restart) {
      const auto middle = static_cast<std::ptrdiff_t>(scenario_.steps.size() / 2);
      scenario_.steps.insert(scenario_.steps.begin() + middle, {.kind = Step::Kind::kRestart});
    }
  }
  Scenario take() { return std::move(scenario_); }

 private:
  template <typename T, std::size_t N>
  T pick(const std::array<T, N>& from) {
    return from[rng_.below(N)];
  }
  bool chance(double share) { return rng_.uniform() < share; }

  // The API server lists nodes by name: pool after pool, or mixed if names are addresses.
  void addNodes(bool mixed) {
    std::vector<const NodePool*> nodes;
    for (const NodePool& pool : family_.pools)
      nodes.insert(nodes.end(), static_cast<std::size_t>(std::ceil(pool.nodes * scale_)), &pool);
    for (std::size_t i = nodes.size(); mixed && i > 1; --i)
      std::swap(nodes[i - 1], nodes[rng_.below(i)]);
    for (const NodePool* pool : nodes) {
      addNode(scenario_, family_, *pool);
      const Size& usable = scenario_.nodes.back().usable;
      if (pool->gpus > 0) {
        gpus_ += usable.gpus;
        continue;
      }
      plain_.add(usable, 1);
      if (usable.cores > largest_.cores) largest_ = usable;
    }
  }

  [[nodiscard]] double load() const {
    return std::max(requested_.cores / plain_.cores, requested_.gib / plain_.gib);
  }

  void scaleTo(std::size_t workload, int replicas) {
    Size requests = scenario_.workloads[workload].requests;
    if (requests.gpus > 0) requests = {.gpus = requests.gpus};
    requested_.add(requests, replicas - std::exchange(replicas_[workload], replicas));
    scenario_.steps.push_back({.workload = workload, .replicas = replicas});
  }

  kubeapi::Pod& add(Kind kind, const Size& requests, int replicas) {
    const std::size_t number = scenario_.workloads.size();
    scenario_.workloads.push_back(
        {kind, podTemplate("app-" + std::to_string(number), requests), requests});
    replicas_.push_back(0);
    scaleTo(number, replicas);
    return scenario_.workloads.back().pod;
  }

  Kind anyKind() {
    const double draw = rng_.uniform();
    return draw < 0.7 ? Kind::kDeployment : draw < 0.8 ? Kind::kStatefulSet : Kind::kJob;
  }

  std::string_view anyLabelledPool() {
    std::vector<std::string_view> names;
    for (const NodePool& pool : family_.pools) {
      if (pool.labelled && std::ranges::count(names, pool.name) == 0) names.emplace_back(pool.name);
    }
    return names.at(names.size() == 1 ? 0 : rng_.below(names.size()));
  }

  void addPlainWorkload() {
    Size requests;
    if (!chance(family_.without_requests)) {
      requests.cores = pick(kCores) * family_.pod_size;
      requests.gib =
          std::min(requests.cores * pick(kGibPerCore) * memory_factor_, largest_.gib * 0.8);
    }
    const Kind kind = anyKind();
    const bool apart = kind != Kind::kJob && chance(family_.anti_affinity);
    const int replicas = pick(kReplicas);
    kubeapi::Pod& pod = add(kind, requests, apart ? std::min(replicas, 6) : replicas);
    if (apart) keepApart(pod);
    if (kind != Kind::kJob && chance(family_.soft_spreading)) spreadSoftly(pod);
    if (chance(family_.selecting)) pod.spec.node_selector.set(kPoolLabel, anyLabelledPool());
    if (chance(family_.other_scheduler)) pod.spec.scheduler_name = kOtherScheduler;
  }

  void addGpuWorkload() {
    Size requests{.gpus = pick(kGpus)};
    requests.cores = requests.gpus * pick(kCoresPerGpu);
    requests.gib = 4 * requests.cores;
    const Kind kind = anyKind();
    add(kind, requests, requests.gpus > 1 ? 1 : 1 + static_cast<int>(rng_.below(4)));
  }

  // GPU pods come in step with the others.
  void fill(double target) {
    while (load() < target) {
      addPlainWorkload();
      while (requested_.gpus < gpus_ * family_.gpu_load * std::min(load(), target) / family_.load)
        addGpuWorkload();
    }
  }

  void addLargePods() {
    for (int i = 0; i < std::floor(family_.large_pods_last * scale_); ++i)
      add(Kind::kJob, {0.75 * largest_.cores, 0.75 * largest_.gib}, 1);
  }

  [[nodiscard]] double targetOf(int phase) const {
    const double time = 1.0 * phase / kPhases;
    if (family_.course == Course::kShrink) return family_.load * (1 - time / 3);
    if (family_.course != Course::kWaves) return family_.load;
    return family_.load * (1 - (1 - std::cos(4 * std::numbers::pi * time)) / 6);
  }

  // Jobs end. Other workloads scale, roll out or leave; they only shrink unless `may_grow`.
  void changeAWorkload(bool may_grow) {
    std::size_t workload = 0;
    do {
      workload = rng_.below(replicas_.size());
    } while (replicas_[workload] == 0);
    const int replicas = replicas_[workload];
    const Scenario::Workload& chosen = scenario_.workloads[workload];
    const double draw = rng_.uniform();
    if (chosen.kind == Kind::kJob || draw < 0.1) {
      scaleTo(workload, 0);
    } else if (draw < 0.35 || !may_grow) {
      scaleTo(workload, (replicas + 1) / 2);
    } else if (draw < 0.6 && chosen.requests.gpus == 0) {
      scaleTo(workload, replicas + (replicas + 2) / 3);
    } else {
      scenario_.steps.push_back({.kind = Step::Kind::kRollOut, .workload = workload});
    }
  }

  void addPhase(int phase) {
    const auto running = std::ranges::count_if(replicas_, [](int each) { return each > 0; });
    for (int i = 0; i < running / 20; ++i) changeAWorkload(true);
    while (load() > targetOf(phase)) changeAWorkload(false);
    fill(targetOf(phase));
    if (phase > kPhases / 4) scenario_.steps.push_back({.kind = Step::Kind::kMeasure});
  }

  const Family& family_;
  base::Rng rng_;
  const double scale_;
  const double memory_factor_;
  Scenario scenario_;
  Size plain_;  // usable on all nodes without GPUs
  Size largest_;
  double gpus_ = 0;
  Size requested_;             // of GPU pods only the GPUs
  std::vector<int> replicas_;  // [workload]
};

}  // namespace

Scenario generate(const Family& family, std::uint64_t seed, double scale) {
  return Generator(family, seed, scale).take();
}

}  // namespace stowage::scenarios
