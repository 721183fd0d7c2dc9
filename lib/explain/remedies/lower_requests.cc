// NodeResourcesFit: requests as large as the node has room for.
#include <fmt/format.h>

#include <algorithm>

#include "base/text.h"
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

std::int64_t specRequestOf(const Pod& pod, const Symbol& resource,
                           const SchedulerFeatures& features) {
  const auto requests = kubeapi::podRequests(pod, kubeapi::RequestSource::kSpec, features);
  for (const auto& [name, amount] : requests.amounts) {
    if (name == resource) return amount;
  }
  return 0;
}

Quantity* findAmount(ResourceList& list, const Symbol& resource) {
  const auto found =
      std::find_if(list.begin(), list.end(), [&](const auto& e) { return e.first == resource; });
  return found == list.end() ? nullptr : &found->second;
}

// Takes up to `excess` from the request. Of a resource that cannot be overcommitted the limit is
// the same number.
std::int64_t reduce(Container& container, const Symbol& resource, std::int64_t excess) {
  Quantity* request = findAmount(container.requests, resource);
  if (request == nullptr) return 0;
  const std::int64_t amount = kubeapi::amountOf(resource, *request);
  const std::int64_t taken = std::min(excess, std::max<std::int64_t>(amount - 1, 0));
  *request = quantityOf(resource, amount - taken);
  Quantity* limit = findAmount(container.limits, resource);
  if (limit != nullptr && kubeapi::isScalarResource(resource.view())) *limit = *request;
  return taken;
}

std::int64_t amountIn(const Container& container, const Symbol& resource) {
  const Quantity* request = kubeapi::findResource(container.requests, resource);
  return request == nullptr ? 0 : kubeapi::amountOf(resource, *request);
}

// The containers that request most of it give first.
void reduceLargest(std::vector<Container>& containers, const Symbol& resource,
                   std::int64_t excess) {
  std::vector<Container*> order;
  for (Container& container : containers) order.push_back(&container);
  std::stable_sort(order.begin(), order.end(), [&](const Container* a, const Container* b) {
    return amountIn(*a, resource) > amountIn(*b, resource);
  });
  for (Container* container : order) {
    if (excess <= 0) return;
    excess -= reduce(*container, resource, excess);
  }
}

// What the whole pod requests comes down to `target`, if containers can give that much.
void lowerTo(Pod& pod, const Symbol& resource, std::int64_t target,
             const SchedulerFeatures& features) {
  const auto excess = [&] { return specRequestOf(pod, resource, features) - target; };
  if (pod.spec.pod_requests && features.pod_level_resources) {
    if (Quantity* all = findAmount(*pod.spec.pod_requests, resource)) {
      const std::int64_t amount = kubeapi::amountOf(resource, *all) - excess();
      if (amount > 0) *all = quantityOf(resource, amount);
      return;
    }
  }
  if (excess() > 0) reduceLargest(pod.spec.containers, resource, excess());
  // What remains is the peak of an init container, beside the sidecars that started before it.
  for (std::size_t i = 0; i < pod.spec.init_containers.size() && excess() > 0; ++i)
    reduceLargest(pod.spec.init_containers, resource, excess());
}

// As one would write it in a manifest.
std::int64_t rounded(const Symbol& resource, std::int64_t amount) {
  constexpr std::int64_t kMi = std::int64_t{1} << 20;
  const std::int64_t unit = resource.view() == "cpu"                                          ? 10
                            : quantityOf(resource, 1).format() == Quantity::Format::kBinarySi ? kMi
                                                                                              : 1;
  return amount >= unit ? amount / unit * unit : amount;
}

// "of container main from 4 to 3500m" for each that differs.
struct Lowered {
  std::vector<std::string> words;
  std::string arguments;  // of kubectl set resources; empty: it cannot express the change
};

Lowered compare(const Pod& before, const Pod& after, const Symbol& resource,
                const SchedulerFeatures& features) {
  Lowered lowered;
  std::size_t settable = 0;
  const auto each = [&](const std::vector<Container>& old, const std::vector<Container>& now,
                        bool init) {
    for (std::size_t i = 0; i < old.size(); ++i) {
      const std::int64_t was = amountIn(old[i], resource);
      const std::int64_t is = amountIn(now[i], resource);
      if (was == is) continue;
      lowered.words.push_back(fmt::format("of container {} from {} to {}", old[i].name.view(),
                                          amountText(resource, was), amountText(resource, is)));
      if (init) continue;
      ++settable;
      lowered.arguments =
          shellCommand(" -c {} --requests={}={}",
                       {old[i].name.view(), resource.view(), quantityOf(resource, is).toString()});
    }
  };
  each(before.spec.containers, after.spec.containers, false);
  each(before.spec.init_containers, after.spec.init_containers, true);
  if (lowered.words.empty())
    lowered.words.push_back(fmt::format(
        "of the pod from {} to {}", amountText(resource, specRequestOf(before, resource, features)),
        amountText(resource, specRequestOf(after, resource, features))));
  // One command changes one container, and limits of such resources would have to follow.
  if (settable != 1 || lowered.words.size() != 1 || kubeapi::isScalarResource(resource.view()))
    lowered.arguments.clear();
  return lowered;
}

Remedy lower(const Pod& pod, const Symbol& resource, std::int64_t target,
             const SchedulerFeatures& features) {
  Remedy remedy;
  remedy.pod = [resource, target, features](Pod& changed) {
    lowerTo(changed, resource, target, features);
  };
  Pod after = pod;
  remedy.pod(after);
  const Lowered lowered = compare(pod, after, resource, features);
  remedy.step.text = fmt::format("lower the {} request {}", resource.view(), listed(lowered.words));
  const auto workload = workloadOf(pod);
  if (workload && canBeSet(*workload) && !lowered.arguments.empty()) {
    const std::string command =
        shellCommand("kubectl set resources {}/{} -n {}",
                     {base::lowerCase(workload->kind), workload->name, pod.meta.ns.view()});
    if (!command.empty()) remedy.step.command = command + lowered.arguments;
  }
  const auto asked = static_cast<double>(specRequestOf(pod, resource, features));
  remedy.cost = 1 + 8 * (asked - static_cast<double>(target)) / asked;
  if (4 * static_cast<double>(target) < asked) remedy.harm = Harm::kStarvation;
  return remedy;
}

}  // namespace

std::vector<Remedies> lowerRequests(const Obstacle& obstacle) {
  Remedies together;
  for (const Shortage& lack : shortagesOf(obstacle.finding.facts)) {
    if (lack.free < 1) return {};
    together.push_back(lower(obstacle.pod, lack.resource, rounded(lack.resource, lack.free),
                             obstacle.facts.features()));
  }
  if (together.empty()) return {};
  return {std::move(together)};
}

}  // namespace stowage::explain
