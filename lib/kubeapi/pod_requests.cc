// podRequests(): what a pod requests, from its spec and from what the kubelet reports.
// Source: component-helpers resource/helpers.go, v1.36.8, v1.37.3 and v1.38.0-rc.0.
#include <algorithm>
#include <iterator>
#include <utility>

#include "kubeapi/resources.h"

namespace stowage::kubeapi {

namespace {

constexpr std::string_view kHugePagePrefix = "hugepages-";
constexpr std::int64_t kDefaultMilliCpu = 100;
constexpr std::int64_t kDefaultMemory = 200 * 1024 * 1024;

const Symbol& cpuName() {
  static const Symbol name("cpu");
  return name;
}
const Symbol& memoryName() {
  static const Symbol name("memory");
  return name;
}

// Walks two sorted lists as one; `both` is called for names that are in both.
template <typename Both>
void mergeInto(ResourceList& into, const ResourceList& from, Both both) {
  if (from.empty()) return;
  if (into.empty()) {
    into = from;
    return;
  }
  ResourceList merged;
  merged.reserve(into.size() + from.size());
  auto left = into.begin();
  for (const auto& entry : from) {
    while (left != into.end() && left->first < entry.first) merged.push_back(std::move(*left++));
    if (left != into.end() && left->first == entry.first) {
      both(left->second, entry.second);
      merged.push_back(std::move(*left++));
    } else {
      merged.push_back(entry);
    }
  }
  merged.insert(merged.end(), std::make_move_iterator(left), std::make_move_iterator(into.end()));
  into = std::move(merged);
}

// Most lists name the same resources as the sum: no merge is needed then.
bool namesAllIn(const ResourceList& some, const ResourceList& all) {
  auto at = all.begin();
  for (const auto& [name, quantity] : some) {
    while (at != all.end() && !(at->first == name)) ++at;
    if (at == all.end()) return false;
  }
  return true;
}

void addTo(ResourceList& sum, const ResourceList& more) {
  if (!namesAllIn(more, sum)) {
    mergeInto(sum, more, [](Quantity& a, const Quantity& b) { a += b; });
    return;
  }
  auto at = sum.begin();
  for (const auto& [name, quantity] : more) {
    while (!(at->first == name)) ++at;
    at->second += quantity;
  }
}

void raiseTo(ResourceList& peak, const ResourceList& candidate) {
  mergeInto(peak, candidate, [](Quantity& a, const Quantity& b) {
    if (b > a) a = b;
  });
}

bool isPodLevelResource(std::string_view name) {
  return name == "cpu" || name == "memory" || name.starts_with(kHugePagePrefix);
}

bool isResizeInfeasible(const Pod& pod) {
  static const Symbol type("PodResizePending");
  const Condition* condition = findCondition(pod.status.conditions, type);
  return condition != nullptr && condition->reason == "Infeasible";
}

// Counts the requests of one pod; lives for one podRequests() call.
class RequestCounter {
 public:
  RequestCounter(const Pod& pod, RequestSource source, const SchedulerFeatures& features)
      : pod_(pod),
        features_(features),
        use_status_(source == RequestSource::kSpecOrStatus),
        pod_level_(source != RequestSource::kContainers && features.pod_level_resources &&
                   hasPodLevelRequests(pod)),
        infeasible_(use_status_ && isResizeInfeasible(pod)) {}

  // `defaults` fills in what a container does not name at all.
  [[nodiscard]] ResourceList total(const ResourceList& defaults) const {
    ResourceList sum = containers(defaults);
    if (pod_level_) replaceByPodLevel(sum);
    addTo(sum, pod_.spec.overhead);
    return sum;
  }

  [[nodiscard]] bool podLevel() const { return pod_level_; }

 private:
  // What counts as the requests of a container.
  enum class Reading {
    kSpec,
    kAllocated,  // what the kubelet has granted
    kActuated,   // what the container runs with
    kLargest,    // the largest of these, for each resource
  };

  // Until 1.36 the largest request of each container is added up. Since 1.37 the largest of the
  // three sums counts.
  [[nodiscard]] ResourceList containers(const ResourceList& defaults) const {
    if (!use_status_) return sumOf(Reading::kSpec, defaults);
    if (!features_.sums_resized_requests_per_pod) return sumOf(Reading::kLargest, defaults);
    if (!infeasible_ && !isReported()) return sumOf(Reading::kSpec, defaults);
    ResourceList largest = infeasible_ ? ResourceList() : sumOf(Reading::kSpec, defaults);
    const PodStatus& status = pod_.status;
    if (features_.in_place_pod_level_resources_vertical_scaling && status.pod_allocated_resources &&
        status.pod_requests && !status.pod_requests->empty()) {
      raiseTo(largest, withoutOverhead(status.pod_allocated_resources));
      raiseTo(largest, withoutOverhead(status.pod_requests));
    } else {
      raiseTo(largest, sumOf(Reading::kAllocated, defaults));
      raiseTo(largest, sumOf(Reading::kActuated, defaults));
    }
    return largest;
  }

  // The kubelet includes the overhead in the pod-level status, and total() adds it again.
  [[nodiscard]] ResourceList withoutOverhead(const std::optional<ResourceList>& reported) const {
    ResourceList list = reported.value_or(ResourceList());
    if (!features_.subtracts_overhead_from_status) return list;
    for (auto& [name, quantity] : list) {
      if (const Quantity* overhead = findResource(pod_.spec.overhead, name)) quantity -= *overhead;
      if (quantity.isNegative()) quantity = Quantity();
    }
    return list;
  }

  [[nodiscard]] bool isReported() const {
    const PodStatus& status = pod_.status;
    return !status.container_statuses.empty() || !status.init_container_statuses.empty() ||
           status.pod_allocated_resources.has_value();
  }

  // Sidecars count with the containers, and with every init container that starts after them.
  [[nodiscard]] ResourceList sumOf(Reading reading, const ResourceList& defaults) const {
    ResourceList sum;
    for (const Container& container : pod_.spec.containers) {
      addTo(sum, requestsOf(container, reading, defaults));
    }
    addRemovedContainers(reading, sum);
    ResourceList sidecars;
    ResourceList peak;
    for (const Container& container : pod_.spec.init_containers) {
      const bool sidecar = container.restart_always;
      const bool spec_only = reading == Reading::kLargest && !sidecar;
      ResourceList own = requestsOf(container, spec_only ? Reading::kSpec : reading, defaults);
      if (sidecar) {
        addTo(sum, own);
        addTo(sidecars, own);
        raiseTo(peak, sidecars);
      } else {
        addTo(own, sidecars);
        raiseTo(peak, own);
      }
    }
    raiseTo(sum, peak);
    // The actuated requests already include what devices use. A pod without a node can only have
    // these amounts from a failed attempt.
    if (use_status_ && reading != Reading::kActuated && !pod_.spec.node_name.empty())
      addTo(sum, pod_.status.extra_requests);
    return sum;
  }

  // A container that was removed from the spec holds its resources until it has stopped.
  void addRemovedContainers(Reading reading, ResourceList& sum) const {
    if (!features_.counts_removed_containers || reading == Reading::kSpec) return;
    for (const ContainerStatus& status : pod_.status.container_statuses) {
      if (!status.running ||
          std::ranges::count(pod_.spec.containers, status.name, &Container::name) > 0)
        continue;
      const bool actuated = reading == Reading::kActuated && !status.resource_requests.empty();
      addTo(sum, actuated ? status.resource_requests : status.allocated_resources);
    }
  }

  [[nodiscard]] ResourceList requestsOf(const Container& container, Reading reading,
                                        const ResourceList& defaults) const {
    ResourceList requests =
        reading == Reading::kSpec ? container.requests : reportedRequestsOf(container, reading);
    mergeInto(requests, defaults, [](Quantity&, const Quantity&) {});
    return requests;
  }

  // The API server leaves out empty lists: an empty one was not reported.
  [[nodiscard]] ResourceList reportedRequestsOf(const Container& container, Reading reading) const {
    const ContainerStatus* status = statusOf(container.name);
    if (reading == Reading::kLargest) {
      if (status == nullptr || !status->has_resources) return container.requests;
      return largest(container.requests, status->resource_requests, status->allocated_resources);
    }
    if (status != nullptr && reading == Reading::kActuated && !status->resource_requests.empty()) {
      return status->resource_requests;
    }
    if (status != nullptr && !status->allocated_resources.empty()) {
      return status->allocated_resources;
    }
    return infeasible_ ? ResourceList() : container.requests;
  }

  [[nodiscard]] const ContainerStatus* statusOf(const Symbol& name) const {
    const auto in = [&](const std::vector<ContainerStatus>& list) -> const ContainerStatus* {
      const auto found = std::find_if(list.rbegin(), list.rend(),
                                      [&](const ContainerStatus& s) { return s.name == name; });
      return found == list.rend() ? nullptr : &*found;
    };
    const ContainerStatus* init = in(pod_.status.init_container_statuses);
    return init != nullptr ? init : in(pod_.status.container_statuses);
  }

  // A spec that the node cannot grant does not count.
  [[nodiscard]] ResourceList largest(const ResourceList& spec, const ResourceList& actuated,
                                     const ResourceList& allocated) const {
    ResourceList result = infeasible_ ? ResourceList() : spec;
    raiseTo(result, actuated);
    raiseTo(result, allocated);
    return result;
  }

  void replaceByPodLevel(ResourceList& sum) const {
    const PodStatus& status = pod_.status;
    const bool reported = status.pod_requests || (features_.counts_allocated_resources_alone &&
                                                  status.pod_allocated_resources);
    const bool from_status =
        use_status_ && reported && features_.in_place_pod_level_resources_vertical_scaling;
    const ResourceList& spec = *pod_.spec.pod_requests;
    ResourceList level = spec;
    if (from_status) {
      level = largest(spec, withoutOverhead(status.pod_requests),
                      withoutOverhead(status.pod_allocated_resources));
    }
    // Until 1.36, only the resources that the pod-level spec names replace the containers' sum.
    // Those that `level` lacks become zero.
    const bool by_spec = !features_.sums_resized_requests_per_pod;
    ResourceList replacement;
    for (const auto& [name, quantity] : by_spec ? spec : level) {
      if (!isPodLevelResource(name.view())) continue;
      const Quantity* actual = findResource(level, name);
      replacement.emplace_back(name, actual == nullptr ? Quantity() : *actual);
    }
    mergeInto(sum, replacement, [](Quantity& a, const Quantity& b) { a = b; });
  }

  const Pod& pod_;
  const SchedulerFeatures& features_;
  const bool use_status_;
  const bool pod_level_;
  const bool infeasible_;
};

ResourceList missingDefaults(const ResourceList& requests, bool pod_level) {
  ResourceList defaults;
  if (!pod_level || findResource(requests, cpuName()) == nullptr) {
    defaults.emplace_back(cpuName(), Quantity::fromMilli(kDefaultMilliCpu));
  }
  if (!pod_level || findResource(requests, memoryName()) == nullptr) {
    defaults.emplace_back(memoryName(), Quantity::fromInteger(kDefaultMemory));
  }
  return defaults;
}

}  // namespace

bool hasPodLevelRequests(const Pod& pod) {
  return pod.spec.pod_requests.has_value() &&
         std::any_of(pod.spec.pod_requests->begin(), pod.spec.pod_requests->end(),
                     [](const auto& entry) { return isPodLevelResource(entry.first.view()); });
}

PodRequests podRequests(const Pod& pod, RequestSource source, const SchedulerFeatures& features) {
  const RequestCounter counter(pod, source, features);
  const ResourceList requests = counter.total({});
  const ResourceList defaults =
      missingDefaults(requests, counter.podLevel() && !features.scores_pod_level_requests);
  const ResourceList non_zero = defaults.empty() ? requests : counter.total(defaults);
  PodRequests result;
  for (const auto& [name, quantity] : requests) {
    if (!isCountedResource(name.view())) continue;
    const std::int64_t amount = amountOf(name, quantity);
    if (amount > 0) result.amounts.emplace_back(name, amount);
  }
  if (const Quantity* cpu = findResource(non_zero, cpuName())) {
    result.non_zero_cpu = amountOf(cpuName(), *cpu);
  }
  if (const Quantity* memory = findResource(non_zero, memoryName())) {
    result.non_zero_memory = amountOf(memoryName(), *memory);
  }
  return result;
}

}  // namespace stowage::kubeapi
