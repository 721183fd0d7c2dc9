// The remedy for NodeResourcesFit, which lowers the pod's requests to what the node has free.
#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "explain/node_distance.h"
#include "explain/object_text.h"
#include "explain/remedies/remedies.h"
#include "explain/workload.h"

namespace stowage::explain {
namespace {

using kubeapi::Container;
using kubeapi::Pod;
using kubeapi::Quantity;
using kubeapi::ResourceList;
using kubeapi::SchedulerFeatures;

std::int64_t amountInList(const ResourceList& list, const Symbol& resource) {
  const Quantity* amount = kubeapi::findResource(list, resource);
  return amount == nullptr ? 0 : kubeapi::amountOf(resource, *amount);
}

void capAt(ResourceList& list, const Symbol& resource, std::int64_t maximum) {
  for (auto& [name, amount] : list) {
    if (name == resource && kubeapi::amountOf(resource, amount) > maximum)
      amount = quantityOf(resource, maximum);
  }
}

// Rounds down to a value that people write in manifests: a multiple of 10m of cpu, or of 1Mi.
std::int64_t roundedForManifest(const Symbol& resource, std::int64_t amount) {
  constexpr std::int64_t kMi = std::int64_t{1} << 20;
  const std::int64_t unit = resource.view() == "cpu"                                          ? 10
                            : quantityOf(resource, 1).format() == Quantity::Format::kBinarySi ? kMi
                                                                                              : 1;
  return amount >= unit ? amount / unit * unit : amount;
}

// Divides `available` among containers that run at the same time. The largest requests are lowered
// to a common level, and the smaller ones stay.
void divideAmong(std::vector<Container*> together, const Symbol& resource, std::int64_t available) {
  const auto request = [&](const Container* each) {
    return amountInList(each->requests, resource);
  };
  std::ranges::stable_sort(together, {}, request);
  auto left = static_cast<std::int64_t>(together.size());
  for (Container* container : together) {
    const std::int64_t share = available / left--;
    if (request(container) > share) {
      const std::int64_t maximum = std::max<std::int64_t>(roundedForManifest(resource, share), 1);
      capAt(container->requests, resource, maximum);
      // For a resource that cannot be overcommitted, the limit must equal the request.
      if (kubeapi::isScalarResource(resource.view())) capAt(container->limits, resource, maximum);
    }
    available -= request(container);
  }
}

// Lowers the pod's total request to `target`, as far as its containers allow.
void lowerTo(Pod& pod, const Symbol& resource, std::int64_t target,
             const SchedulerFeatures& features) {
  const std::int64_t available = target - amountInList(pod.spec.overhead, resource);
  if (available < 1) return;
  // Lowering the pod-level request is not enough, because the API server refuses a pod that
  // requests less than its containers.
  if (pod.spec.pod_requests && features.pod_level_resources)
    capAt(*pod.spec.pod_requests, resource, available);
  std::vector<Container*> long_running;
  for (Container& each : pod.spec.init_containers) {
    if (each.restart_always) long_running.push_back(&each);
  }
  for (Container& each : pod.spec.containers) long_running.push_back(&each);
  divideAmong(long_running, resource, available);
  // An init container runs beside the sidecars that started before it, and beside nothing else.
  std::vector<Container*> sidecars;
  for (Container& each : pod.spec.init_containers) {
    if (each.restart_always) {
      sidecars.push_back(&each);
      continue;
    }
    std::int64_t rest = available;
    for (const Container* sidecar : sidecars) rest -= amountInList(sidecar->requests, resource);
    std::vector<Container*> to_lower = rest > 0 ? std::vector<Container*>() : sidecars;
    to_lower.push_back(&each);
    divideAmong(to_lower, resource, rest > 0 ? rest : available);
  }
}

// Describes how the requests for one resource differ between two versions of a pod.
class LoweredRequests {
 public:
  LoweredRequests(const Pod& before, const Pod& after, const Symbol& resource)
      : resource_(resource) {
    if (before.spec.pod_requests && after.spec.pod_requests &&
        note("the pod", *before.spec.pod_requests, *after.spec.pod_requests))
      spec_["resources"] = resourcesOf(*after.spec.pod_requests);
    compare(before.spec.containers, after.spec.containers, false);
    compare(before.spec.init_containers, after.spec.init_containers, true);
  }

  // Returns a phrase such as "of container main from 4 to 3500m" for each lowered request.
  [[nodiscard]] const std::vector<std::string>& phrases() const { return phrases_; }
  [[nodiscard]] bool starves() const { return starves_; }

  // Uses a patch unless a single regular container changes. `kubectl set resources` can set only
  // one value, and some versions ignore init containers.
  [[nodiscard]] std::string command(const Pod& pod) const {
    if (phrases_.size() != 1 || container_.empty()) {
      const nlohmann::json patch = {{"spec", {{"template", {{"spec", spec_}}}}}};
      return patchCommand(pod,
                          patch.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace));
    }
    return commandForWorkload("set resources", pod)
        .flag("-c", container_)
        .flag("--requests=", request_)
        .text();
  }

 private:
  bool note(const std::string& whose, const ResourceList& old, const ResourceList& now) {
    const std::int64_t was = amountInList(old, resource_);
    const std::int64_t is = amountInList(now, resource_);
    if (was == is) return false;
    phrases_.push_back(fmt::format("of {} from {} to {}", whose, amountText(resource_, was),
                                   amountText(resource_, is)));
    starves_ = starves_ || 4 * static_cast<double>(is) < static_cast<double>(was);
    return true;
  }

  [[nodiscard]] std::string valueIn(const ResourceList& requests) const {
    return quantityOf(resource_, amountInList(requests, resource_)).toString();
  }

  [[nodiscard]] nlohmann::json resourcesOf(const ResourceList& requests) const {
    nlohmann::json resources;
    resources["requests"][resource_.str()] = valueIn(requests);
    if (kubeapi::isScalarResource(resource_.view()))
      resources["limits"][resource_.str()] = valueIn(requests);
    return resources;
  }

  void compare(const std::vector<Container>& old, const std::vector<Container>& now, bool init) {
    for (std::size_t i = 0; i < old.size(); ++i) {
      const Container& container = now[i];
      const char* sort = !init ? "" : container.restart_always ? "sidecar " : "init ";
      if (!note(fmt::format("{}container {}", sort, container.name.view()), old[i].requests,
                container.requests))
        continue;
      spec_[init ? "initContainers" : "containers"].push_back(
          {{"name", container.name.str()}, {"resources", resourcesOf(container.requests)}});
      if (!init && !kubeapi::isScalarResource(resource_.view())) {
        container_ = container.name.str();
        request_ = resource_.str() + "=" + valueIn(container.requests);
      }
    }
  }

  Symbol resource_;
  std::vector<std::string> phrases_;
  bool starves_ = false;  // A request falls below a quarter of its former value.
  // These two are the arguments of `kubectl set resources`, if it can make the change.
  std::string container_;
  std::string request_;
  nlohmann::json spec_ = nlohmann::json::object();  // The pod spec of a strategic merge patch.
};

// Returns nullopt if no request of the pod can be lowered.
std::optional<Remedy> lower(const Pod& pod, const Shortage& lack,
                            const SchedulerFeatures& features) {
  const std::int64_t target = roundedForManifest(lack.resource, lack.free);
  Remedy remedy;
  remedy.pod = [resource = lack.resource, target, features](Pod& changed) {
    lowerTo(changed, resource, target, features);
  };
  Pod after = pod;
  remedy.pod(after);
  const LoweredRequests lowered(pod, after, lack.resource);
  if (lowered.phrases().empty()) return std::nullopt;
  remedy.step.text =
      fmt::format("lower the {} request {}", lack.resource.view(), listed(lowered.phrases()));
  remedy.step.command = lowered.command(pod);
  remedy.cost = 1 + 8 * static_cast<double>(lack.asked - target) / static_cast<double>(lack.asked);
  if (lowered.starves()) remedy.harm = Harm::kStarvation;
  // Changing a DaemonSet replaces and shrinks its pods on all nodes although only one is full, so
  // rank this after evicting pods from that node.
  if (const auto workload = workloadOf(pod); workload && workload->kind == "DaemonSet") {
    constexpr double kAfterEvictions = 20;
    remedy.harm = Harm::kOtherPods;
    remedy.cost += kAfterEvictions;
  }
  return remedy;
}

}  // namespace

std::vector<Remedies> lowerRequests(const Obstacle& obstacle) {
  Remedies together;
  for (const Shortage& lack : shortagesOf(obstacle.finding.facts)) {
    if (lack.free < 1) return {};
    std::optional<Remedy> remedy = lower(obstacle.pod, lack, obstacle.facts.features());
    if (!remedy) return {};
    together.push_back(std::move(*remedy));
  }
  if (together.empty()) return {};
  return {std::move(together)};
}

}  // namespace stowage::explain
