#include "testing/claims/claiming_cluster.h"

#include <utility>

namespace stowage::testing {
namespace {

using ChangeOfClaim = kubeapi::ObjectChange<kubeapi::ResourceClaim>;

scheduling::SchedulerOptions optionsWith(const scheduling::Profile& profile, bool verify_caches) {
  scheduling::SchedulerOptions options;
  options.profiles = {profile};
  options.verify_caches = verify_caches;
  return options;
}

scheduling::SchedulerPorts portsTo(simulation::VirtualApi& api) {
  scheduling::SchedulerPorts ports;
  ports.binder = &api;
  ports.status_writer = &api;
  ports.events = &api;
  ports.writer = &api;
  return ports;
}

kubeapi::ResourceClaim claimOwnedBy(const kubeapi::Pod& pod, const base::Symbol& name,
                                    const kubeapi::DeviceClaim& spec) {
  kubeapi::ResourceClaim claim;
  claim.meta.ns = pod.meta.ns;
  claim.meta.name = claim.meta.uid = name;
  claim.meta.resource_version = "1";
  claim.meta.owners.emplace_back().uid = pod.meta.uid;
  claim.meta.owners.back().controller = true;
  claim.spec = spec;
  return claim;
}

}  // namespace

ClaimingPod::ClaimingPod(PodBuilder builder, const kubeapi::DeviceClaim& devices) {
  kubeapi::Pod& object = builder.edit();
  object.spec.has_resource_claims = !devices.requests.empty();
  if (!devices.requests.empty()) object.spec.resource_claims = {{"devices", object.meta.name, {}}};
  pod = builder.build();
  if (!devices.requests.empty())
    claim = std::make_shared<kubeapi::ResourceClaim>(claimOwnedBy(*pod, pod->meta.name, devices));
}

ClaimingCluster::ClaimingCluster(const scheduling::Profile& profile, bool verify_caches)
    : scheduler_(optionsWith(profile, verify_caches), portsTo(api_), clock_,
                 base::nullMetricSink()) {
  for (const kubeapi::DeviceClass& each : driverClasses()) add(each);
}

std::string ClaimingCluster::place(const ClaimingPod& pod) {
  pods_.emplace(pod.pod->meta.name, pod);
  if (pod.claim != nullptr) scheduler_.handle(ChangeOfClaim{nullptr, pod.claim});
  scheduler_.handle(scheduling::PodChange{nullptr, pod.pod});
  while (answerAll() || scheduler_.scheduleOne()) {
  }
  return at(pod.pod->meta.name).pod->spec.node_name.str();
}

void ClaimingCluster::remove(const base::Symbol& pod) {
  const ClaimingPod& known = at(pod);
  scheduler_.handle(scheduling::PodChange{known.pod, nullptr});
  if (known.claim != nullptr) scheduler_.handle(ChangeOfClaim{known.claim, nullptr});
  pods_.erase(pod);
}

bool ClaimingCluster::answerAll() {
  const auto requests = api_.takeRequests();
  for (const auto& request : requests) {
    if (const auto* bind = std::get_if<scheduling::BindRequest>(&request)) answer(*bind);
    if (const auto* write = std::get_if<scheduling::ObjectWrite>(&request)) answer(*write);
  }
  return !requests.empty();
}

void ClaimingCluster::answer(const scheduling::BindRequest& request) {
  kubeapi::PodPtr& known = pods_.at(request.pod.name).pod;
  const auto bound = std::make_shared<kubeapi::Pod>(*known);
  bound->spec.node_name = request.node;
  scheduler_.handle(scheduling::BindAnswer{request, scheduling::BindOutcome::kBound, {}});
  scheduler_.handle(scheduling::PodChange{std::exchange(known, bound), bound});
}

void ClaimingCluster::answer(const scheduling::ObjectWrite& write) {
  const std::string version = std::to_string(++version_);
  scheduler_.handle(scheduling::ObjectWriteAnswer{write, {}, version});
  const auto* change = std::get_if<scheduling::ClaimWrite>(&write.change);
  ClaimingPod& known = pods_.at(write.pod.name);
  const auto claim = std::make_shared<kubeapi::ResourceClaim>();
  if (known.claim != nullptr) *claim = *known.claim;
  if (const auto* create = std::get_if<scheduling::CreateClaim>(change)) {
    *claim = claimOwnedBy(*known.pod, write.name, create->spec);
    claim->meta.annotations = labels({{std::string(kubeapi::kExtendedResourceClaim), "true"}});
  } else if (const auto* set = std::get_if<scheduling::SetClaimFinalizers>(change)) {
    claim->meta.finalizers = set->finalizers;
  } else if (const auto* status = std::get_if<scheduling::SetClaimStatus>(change)) {
    claim->reserved_for = status->reserved_for;
    if (status->allocate != nullptr || status->deallocate) claim->allocation = status->allocate;
  } else {
    return;
  }
  claim->meta.resource_version = version;
  scheduler_.handle(ChangeOfClaim{std::exchange(known.claim, claim), claim});
}

}  // namespace stowage::testing
