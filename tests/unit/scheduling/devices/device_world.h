// World runs schedulers against a model of the API server and the ResourceClaim controller. The
// test decides when each request, response, pod event and claim event is delivered. Not thread
// safe.
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <map>

#include "testing/builders/devices.h"
#include "testing/scheduling/scheduler_harness.h"

namespace stowage::testing::devices {

using namespace std::chrono_literals;
using base::Symbol;
using kubeapi::ResourceClaim;

inline void require(bool holds, const std::string& otherwise) {
  if (!holds) throw std::runtime_error(otherwise);
}

// Stores the objects of one resource by name, and logs every change for the watches.
template <typename T>
struct Store {
  [[nodiscard]] std::shared_ptr<const T> find(const Symbol& name) const {
    const auto found = all.find(name.str());
    return found == all.end() ? nullptr : found->second;
  }
  void put(T object) {
    object.meta.resource_version = std::to_string(log.size() + 1);
    auto& stored = all[object.meta.name.str()];
    log.push_back({stored, std::make_shared<const T>(std::move(object))});
    stored = log.back().after;
  }
  template <typename Edit>
  void edit(const Symbol& name, const Edit& change) {
    T object = *all.at(name.str());
    change(object);
    put(std::move(object));
  }
  void erase(const Symbol& name) {
    log.push_back({all.at(name.str()), nullptr});
    all.erase(name.str());
  }

  std::map<std::string, std::shared_ptr<const T>> all;
  std::vector<kubeapi::ObjectChange<T>> log;
};

struct Instance : SchedulerHarness {
  using SchedulerHarness::SchedulerHarness;
  std::size_t pods_seen = 0;
  std::size_t claims_seen = 0;
  bool pods_stall = false;
  bool claims_stall = false;
  std::deque<scheduling::Answer> answers;
};

enum class Fate : std::uint8_t { kServed, kRefused, kRequestLost, kAnswerLost };

inline PodBuilder withClaim(PodBuilder pod, const Symbol& claim) {
  auto& spec = pod.edit().spec;
  spec.has_resource_claims = true;
  spec.resource_claims.push_back({fmt::format("entry-{}", spec.resource_claims.size()), claim, {}});
  return pod;
}

inline PodBuilder inGang(PodBuilder pod, const std::string& gang, int size) {
  return pod.owner("Job", gang).annotation("stowage.dev/min-count", std::to_string(size));
}

class World {
 public:
  // Starts a scheduler, replacing any that has the same name. The new scheduler has not yet seen
  // the last `claims_behind` claim changes and `pods_behind` pod changes.
  Instance& start(const HarnessOptions& options, std::size_t claims_behind = 0,
                  std::size_t pods_behind = 0) {
    auto& made = instances[options.profile.scheduler_name] = std::make_unique<Instance>(options);
    made->clock.advance(elapsed_);
    for (const auto& change : published_) made->scheduler->handle(change);
    while (made->claims_seen + claims_behind < claims.log.size()) showClaim(*made);
    while (made->pods_seen + pods_behind < pods.log.size()) showPod(*made);
    return *made;
  }
  // Delivers a node, ResourceSlice, DeviceClass or DeviceTaintRule to all schedulers immediately.
  template <typename T>
  void publish(const T& object) {
    published_.emplace_back(seenObject(std::make_shared<const T>(object)));
    for (const auto& [name, each] : instances) each->scheduler->handle(published_.back());
  }
  ResourceClaim newClaim(const Symbol& name, const kubeapi::DeviceClaim& spec,
                         const Symbol& owner = {}) const {
    ResourceClaim claim;
    claim.meta = makePod(name.view()).uid(fmt::format("claim-{}", claims.log.size())).edit().meta;
    if (!owner.empty())
      claim.meta.owners.push_back({"v1", "Pod", owner, "uid-default-" + owner.str(), true});
    claim.spec = spec;
    return claim;
  }
  void deleteClaim(const Symbol& name) {
    if (claims.find(name)->meta.finalizers.empty()) return claims.erase(name);
    claims.edit(name, [](auto& claim) { claim.meta.deletion_time = base::WallTime(1h); });
  }

  // Each of the following functions performs one step, and returns false if it had nothing to do.
  bool showPod(Instance& to) const {
    if (to.pods_stall || to.pods_seen == pods.log.size()) return false;
    to.scheduler->handle(pods.log[to.pods_seen++]);
    return true;
  }
  bool showClaim(Instance& to) const {
    if (to.claims_stall || to.claims_seen == claims.log.size()) return false;
    to.scheduler->handle(claims.log[to.claims_seen++]);
    return true;
  }
  bool answer(Instance& to) const {
    for (const auto& pod : std::exchange(to.reader.asked, {}))
      to.answers.emplace_back(scheduling::PodReadAnswer{pod, pods.find(pod.name)});
    if (to.answers.empty()) return false;
    to.scheduler->handle(takeFirst(to.answers));
    return true;
  }
  bool serveWrite(Instance& from, Fate fate = Fate::kServed) {
    if (from.volumes.writes.empty()) return false;
    scheduling::ObjectWriteAnswer made{takeFirst(from.volumes.writes), {}, {}};
    const bool conflict = arrives(fate) && !apply(made.write);
    made.conflict = conflict && fate == Fate::kServed;
    made.unknown = fate >= Fate::kRequestLost;
    if (conflict || fate != Fate::kServed) made.error = "no";
    from.answers.emplace_back(made);
    return true;
  }
  bool serveBind(Instance& from, Fate fate = Fate::kServed) {
    using enum scheduling::BindOutcome;
    if (from.binder.requests.empty()) return false;
    const scheduling::BindRequest request = takeFirst(from.binder.requests);
    const kubeapi::PodPtr pod = pods.find(request.pod.name);
    auto outcome = kGone;
    if (pod != nullptr) outcome = pod->spec.node_name.empty() ? kBound : kConflict;
    if (arrives(fate) && outcome == kBound) {
      pods.put(*boundCopy(pod, request.node));
      note("bind", request.pod.name);
    }
    if (fate != Fate::kServed) outcome = fate == Fate::kRefused ? kRejected : kUnknown;
    from.answers.emplace_back(scheduling::BindAnswer{request, outcome, "no"});
    return true;
  }
  // Models Kubernetes' pkg/controller/resourceclaim and the garbage collector.
  bool runController() {
    const auto is_gone = [&](const auto& pod) { return pods.find(pod.name) == nullptr; };
    for (const auto& [name, stored] : claims.all) {
      const bool deleted = stored->meta.deletion_time.has_value();
      if (!deleted && std::ranges::any_of(stored->meta.owners, is_gone)) {
        deleteClaim(name);
        return true;
      }
      if (std::ranges::none_of(stored->reserved_for, is_gone) &&
          (!deleted || !stored->reserved_for.empty()))
        continue;
      ResourceClaim claim = *stored;
      std::erase_if(claim.reserved_for, is_gone);
      if (claim.reserved_for.empty() && !claim.meta.finalizers.empty()) {
        claim.allocation = nullptr;
        claim.meta.finalizers.clear();
      }
      store(claim);
      return true;
    }
    return false;
  }

  // Runs one scheduler until it needs the API server to serve a write or a bind.
  bool think(Instance& each) const {
    bool any = false;
    while (showClaim(each) || showPod(each) || answer(each) || each.settle() > 0) any = true;
    return any;
  }
  void settle() {
    for (int round = 0; round < 10'000; ++round) {
      bool any = runController();
      for (const auto& [name, each] : instances)
        any |= think(*each) || serveWrite(*each) || (serves_binds && serveBind(*each));
      if (!any) return;
    }
    require(false, "the schedulers never rest");
  }
  void advance(base::Duration time) {
    elapsed_ += time;
    for (const auto& [name, each] : instances) each->advance(time);
  }
  void run(std::chrono::seconds time) {
    for (settle(); time > 0s; --time) {
      advance(1s);
      settle();
    }
  }

  Store<kubeapi::Pod> pods;
  Store<ResourceClaim> claims;
  std::map<std::string, std::unique_ptr<Instance>> instances;
  std::vector<std::string> writes;  // the schedulers' writes that changed an object
  std::vector<kubeapi::ExtendedResourceMapping> last_mappings;
  bool serves_binds = true;
  bool prints = false;

 private:
  static bool arrives(Fate fate) { return fate == Fate::kServed || fate == Fate::kAnswerLost; }
  template <typename List>
  static typename List::value_type takeFirst(List& list) {
    auto first = std::move(list.front());
    list.erase(list.begin());
    return first;
  }
  void note(const char* verb, const Symbol& name) {
    writes.emplace_back(verb);
    if (prints) fmt::print("{}s: {} {}\n", elapsed_ / 1s, verb, name.view());
  }
  void store(const ResourceClaim& claim) {
    if (claim.meta.deletion_time && claim.meta.finalizers.empty())
      return claims.erase(claim.meta.name);
    claims.put(claim);
  }

  // Returns false if the API server would respond with 404 or 409.
  bool apply(const scheduling::ObjectWrite& write) {
    const auto& change = std::get<scheduling::ClaimWrite>(write.change);
    const kubeapi::ResourceClaimPtr stored = claims.find(write.name);
    if (const auto* of_pod = std::get_if<scheduling::SetExtendedClaimStatus>(&change)) {
      if (pods.find(write.pod.name) == nullptr) return false;
      last_mappings = of_pod->mappings;
      pods.edit(write.pod.name, [&](kubeapi::Pod& pod) {
        pod.status.extended_resource_claim = last_mappings.empty() ? Symbol() : write.name;
      });
      note("pod status", write.pod.name);
    } else if (const auto* create = std::get_if<scheduling::CreateClaim>(&change)) {
      if (stored != nullptr) return false;
      ResourceClaim claim = newClaim(write.name, create->spec, write.pod.name);
      claim.meta.annotations.set(kubeapi::kExtendedResourceClaim, "true");
      claim.meta.finalizers.emplace_back(kubeapi::kClaimFinalizer);
      store(claim);
      note("create", write.name);
    } else if (stored == nullptr || stored->meta.resource_version != write.resource_version) {
      return false;
    } else if (const auto* meta = std::get_if<scheduling::SetClaimFinalizers>(&change)) {
      ResourceClaim claim = *stored;
      claim.meta.finalizers = meta->finalizers;
      store(claim);
      note("finalizers", write.name);
    } else if (const auto* status = std::get_if<scheduling::SetClaimStatus>(&change)) {
      setStatus(*stored, *status);
    } else {
      deleteClaim(write.name);
      note("delete", write.name);
    }
    return true;
  }
  void setStatus(ResourceClaim claim, const scheduling::SetClaimStatus& status) {
    if (status.allocate != nullptr) {
      require(claim.allocation == nullptr, "an allocation was changed");
      require(!claim.meta.finalizers.empty(), "an allocation came before its finalizer");
      claim.allocation = status.allocate;
      note("allocate", claim.meta.name);
    } else if (status.deallocate) {
      claim.allocation = nullptr;
      claim.device_statuses.clear();
      note("deallocate", claim.meta.name);
    } else if (claim.reserved_for != status.reserved_for) {
      note("reservedFor", claim.meta.name);
    } else {
      // A write that changes nothing creates no new version and no watch event.
      return;
    }
    claim.reserved_for = status.reserved_for;
    require(claim.reserved_for.size() <= (claim.allocation == nullptr ? 0U : 256U),
            "the API server would refuse reservedFor");
    store(claim);
  }

  std::vector<scheduling::ResourceChange> published_;
  base::Duration elapsed_{};
};

}  // namespace stowage::testing::devices
