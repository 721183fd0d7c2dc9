// NodeResourcesFit: requests as large as the node has room for.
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

std::int64_t amountListed(const ResourceList& list, const Symbol& resource) {
  const Quantity* amount = kubeapi::findResource(list, resource);
  return amount == nullptr ? 0 : kubeapi::amountOf(resource, *amount);
}

void capAt(ResourceList& list, const Symbol& resource, std::int64_t most) {
  for (auto& [name, amount] : list) {
    if (name == resource && kubeapi::amountOf(resource, amount) > most)
      amount = quantityOf(resource, most);
  }
}

// As one would write it in a manifest.
std::int64_t rounded(const Symbol& resource, std::int64_t amount) {
  constexpr std::int64_t kMi = std::int64_t{1} << 20;
  const std::int64_t unit = resource.view() == "cpu"                                          ? 10
                            : quantityOf(resource, 1).format() == Quantity::Format::kBinarySi ? kMi
                                                                                              : 1;
  return amount >= unit ? amount / unit * unit : amount;
}

// Containers that run at the same time share `room`: the largest come down to one level, and the
// others keep their requests.
void shareRoom(std::vector<Container*> together, const Symbol& resource, std::int64_t room) {
  const auto request = [&](const Container* each) {
    return amountListed(each->requests, resource);
  };
  std::ranges::stable_sort(together, {}, request);
  auto left = static_cast<std::int64_t>(together.size());
  for (Container* container : together) {
    const std::int64_t share = room / left--;
    if (request(container) > share) {
      const std::int64_t most = std::max<std::int64_t>(rounded(resource, share), 1);
      capAt(container->requests, resource, most);
      // Of a resource that cannot be overcommitted, the limit is the same number.
      if (kubeapi::isScalarResource(resource.view())) capAt(container->limits, resource, most);
    }
    room -= request(container);
  }
}

// What the whole pod requests comes down to `target`, if containers can give that much.
void lowerTo(Pod& pod, const Symbol& resource, std::int64_t target,
             const SchedulerFeatures& features) {
  const std::int64_t room = target - amountListed(pod.spec.overhead, resource);
  if (room < 1) return;
  // The containers follow: the API server refuses a pod that requests less than they do.
  if (pod.spec.pod_requests && features.pod_level_resources)
    capAt(*pod.spec.pod_requests, resource, room);
  std::vector<Container*> lasting;
  for (Container& each : pod.spec.init_containers) {
    if (each.restart_always) lasting.push_back(&each);
  }
  for (Container& each : pod.spec.containers) lasting.push_back(&each);
  shareRoom(lasting, resource, room);
  // An init container runs beside the sidecars that started before it, and beside nothing else.
  std::vector<Container*> sidecars;
  for (Container& each : pod.spec.init_containers) {
    if (each.restart_always) {
      sidecars.push_back(&each);
      continue;
    }
    std::int64_t rest = room;
    for (const Container* sidecar : sidecars) rest -= amountListed(sidecar->requests, resource);
    std::vector<Container*> giving = rest > 0 ? std::vector<Container*>() : sidecars;
    giving.push_back(&each);
    shareRoom(giving, resource, rest > 0 ? rest : room);
  }
}

// The requests that differ between two pods.
class Lowered {
 public:
  Lowered(const Pod& before, const Pod& after, const Symbol& resource) : resource_(resource) {
    if (before.spec.pod_requests && after.spec.pod_requests &&
        note("the pod", *before.spec.pod_requests, *after.spec.pod_requests))
      spec_["resources"] = resourcesOf(*after.spec.pod_requests);
    compare(before.spec.containers, after.spec.containers, false);
    compare(before.spec.init_containers, after.spec.init_containers, true);
  }

  // "of container main from 4 to 3500m" for each.
  [[nodiscard]] const std::vector<std::string>& words() const { return words_; }
  [[nodiscard]] bool starves() const { return starves_; }

  // `kubectl set resources` gives one value to the containers, and in some versions to no init
  // container.
  [[nodiscard]] std::string command(const Pod& pod) const {
    if (words_.size() != 1 || arguments_.empty()) {
      const nlohmann::json patch = {{"spec", {{"template", {{"spec", spec_}}}}}};
      return patchCommand(pod,
                          patch.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace));
    }
    const std::string set = commandForWorkload("set resources", pod);
    return set.empty() ? set : set + arguments_;
  }

 private:
  bool note(const std::string& whose, const ResourceList& old, const ResourceList& now) {
    const std::int64_t was = amountListed(old, resource_);
    const std::int64_t is = amountListed(now, resource_);
    if (was == is) return false;
    words_.push_back(fmt::format("of {} from {} to {}", whose, amountText(resource_, was),
                                 amountText(resource_, is)));
    starves_ = starves_ || 4 * static_cast<double>(is) < static_cast<double>(was);
    return true;
  }

  [[nodiscard]] std::string valueIn(const ResourceList& requests) const {
    return quantityOf(resource_, amountListed(requests, resource_)).toString();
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
      if (!init && !kubeapi::isScalarResource(resource_.view()))
        arguments_ =
            shellCommand(" -c {} --requests={}={}",
                         {container.name.view(), resource_.view(), valueIn(container.requests)});
    }
  }

  Symbol resource_;
  std::vector<std::string> words_;
  bool starves_ = false;                            // a request falls below a quarter
  std::string arguments_;                           // of kubectl set resources
  nlohmann::json spec_ = nlohmann::json::object();  // of a strategic merge patch
};

// nullopt: the pod has nothing to give.
std::optional<Remedy> lower(const Pod& pod, const Shortage& lack,
                            const SchedulerFeatures& features) {
  const std::int64_t target = rounded(lack.resource, lack.free);
  Remedy remedy;
  remedy.pod = [resource = lack.resource, target, features](Pod& changed) {
    lowerTo(changed, resource, target, features);
  };
  Pod after = pod;
  remedy.pod(after);
  const Lowered lowered(pod, after, lack.resource);
  if (lowered.words().empty()) return std::nullopt;
  remedy.step.text =
      fmt::format("lower the {} request {}", lack.resource.view(), listed(lowered.words()));
  remedy.step.command = lowered.command(pod);
  remedy.cost = 1 + 8 * static_cast<double>(lack.asked - target) / static_cast<double>(lack.asked);
  if (lowered.starves()) remedy.harm = Harm::kStarvation;
  // For the sake of one full node, it would replace and shrink the pods of all nodes.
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
