#include "simulation/virtual_cluster.h"

#include <algorithm>
#include <map>
#include <type_traits>
#include <unordered_map>
#include <utility>

#include "base/metric_sink.h"
#include "kubeapi/kept_annotations.h"
#include "scheduling/cache/gangs/membership.h"
#include "scheduling/plugins/pod_topology_spread/pod_topology_spread_args.h"
#include "scheduling/scheduler.h"
#include "scheduling/state/unsupported.h"
#include "scheduling/volumes/volume_needs.h"
#include "simulation/virtual_api.h"
#include "simulation/virtual_claims.h"
#include "simulation/virtual_volumes.h"
#include "snapshot/pod_moves.h"

namespace stowage::simulation {

using scheduling::BindRequest;
using scheduling::Eviction;
using scheduling::ObjectWrite;
using scheduling::PodChange;
using scheduling::PodStatusPatch;

namespace {

constexpr std::size_t kProgressEvery = 500;  // pods
// Longer than any backoff: a pod that has failed for so long, while nothing changed, never fits.
constexpr base::Duration kPatience = std::chrono::seconds(30);

kubeapi::PodPtr onNode(const kubeapi::Pod& pod, const Symbol& node) {
  kubeapi::Pod copy = pod;
  copy.spec.node_name = node;
  copy.status.phase = "Running";
  return std::make_shared<const kubeapi::Pod>(std::move(copy));
}

// Returns whether the change adds a pending pod that the scheduler would refuse as unsupported.
// Gang members are exempt, because the scheduler must know all members of a gang.
bool addsRefusedPod(const scheduling::ResourceChange& change) {
  const auto* pod = std::get_if<PodChange>(&change);
  return pod != nullptr && pod->before == nullptr && pod->after != nullptr &&
         pod->after->spec.node_name.empty() && pod->after->status.nominated_node.empty() &&
         scheduling::unsupportedFeature(*pod->after).has_value() &&
         !scheduling::gangKeyOf(*pod->after);
}

}  // namespace

class VirtualCluster::Impl {
 public:
  explicit Impl(const VirtualClusterOptions& options)
      : any_pod_needs_others_(options.preemption),
        clock_(options.now),
        scheduler_(schedulerOptions(options), portsFor(options), clock_, base::nullMetricSink()) {
    for (const auto& profile : options.profiles) {
      ours_.emplace_back(profile.scheduler_name);
      any_pod_needs_others_ |=
          !profile.args.get<scheduling::PodTopologySpreadArgs>().default_constraints.empty();
    }
    if (options.preemption)
      scheduler_.handle(scheduling::ResourceAccess<kubeapi::PodDisruptionBudget>{});
  }

  void apply(const scheduling::ResourceChange& change) {
    std::visit([this](const auto& each) { remember(each); }, change);
    if (!addsRefusedPod(change)) scheduler_.handle(change);
    if (const auto* pod = std::get_if<PodChange>(&change)) updateClaims(*pod);
    if (const auto* node = std::get_if<scheduling::NodeChange>(&change)) dropSlices(*node);
    answer();
  }
  void releaseClaims(const Symbol& pod) { show(claims_.release(pod)); }

  scheduling::PodInspection inspect(const kubeapi::PodPtr& pod, const Symbol& only_node) {
    return scheduler_.inspect(pod, {.avoid_nodes = true, .only_node = only_node});
  }
  scheduling::Scheduler& scheduler() { return scheduler_; }
  void restore(const scheduling::SchedulerMemory& memory) { scheduler_.restore(memory); }

  std::vector<PodResult> schedule(const std::function<void(std::size_t)>& progress) {
    last_progress_ = clock_.now();
    show(claims_.meetConditions());
    std::size_t shown = 0;
    do {
      while (scheduler_.scheduleOne()) {
        answer();
        if (!progress || placed_.size() < shown + kProgressEvery) continue;
        shown = placed_.size();
        progress(shown);
      }
      answer();
    } while (showBindings() || finishProvisioning() || passTime());
    return takeResults();
  }

  void advance(base::Duration time) {
    clock_.advance(time);
    scheduler_.runTimers();
    answer();
  }
  [[nodiscard]] base::WallTime now() const { return clock_.wallNow(); }

  [[nodiscard]] Symbol nodeOf(const Symbol& uid) const {
    const auto found = pods_.find(uid);
    return found == pods_.end() ? Symbol() : found->second.node;
  }
  [[nodiscard]] const std::vector<kubeapi::PodPtr>& preempted() const { return preempted_; }

 private:
  struct KnownPod {
    kubeapi::PodPtr pod;
    Symbol node;
  };

  static scheduling::SchedulerOptions schedulerOptions(const VirtualClusterOptions& options) {
    scheduling::SchedulerOptions all;
    all.profiles = options.profiles;
    all.features = options.features;
    all.seed = options.seed;
    all.max_shapes = options.max_shapes;
    all.simulated = true;
    all.learns_durations = options.learns_durations;
    all.missing_claim_delay = {};
    return all;
  }
  scheduling::SchedulerPorts portsFor(const VirtualClusterOptions& options) {
    scheduling::SchedulerPorts ports;
    ports.binder = &api_;
    ports.status_writer = &api_;
    ports.events = &api_;
    ports.writer = &api_;
    if (options.preemption) ports.evictor = &api_;
    return ports;
  }

  template <typename T>
  void remember(const kubeapi::ObjectChange<T>& change) {
    if (change.after != nullptr) {
      objects_.put(change.after);
    } else if (change.before != nullptr) {
      objects_.remove<T>(change.before->meta.ns, change.before->meta.name);
    }
  }
  void remember(const VirtualClaims::Change& change) { claims_.remember(change); }
  void remember(const PodChange& change) {
    const kubeapi::PodPtr& pod = change.after;
    if (change.before != nullptr && (pod == nullptr || pod->meta.uid != change.before->meta.uid))
      forget(change.before->meta.uid);
    if (pod == nullptr) return;
    const Symbol& uid = pod->meta.uid;
    if (kubeapi::isTerminal(*pod)) return forget(uid);
    pods_[uid] = {pod, pod->spec.node_name};
    if (!pod->spec.node_name.empty() || pod->meta.deletion_time || !isOurs(*pod)) {
      endWaiting(uid);
      return;
    }
    const auto [number, is_new] = numbers_.try_emplace(uid, last_number_ + 1);
    if (is_new) ++last_number_;
    waiting_[number->second] = pod;
  }
  [[nodiscard]] bool isOurs(const kubeapi::Pod& pod) const {
    return std::find(ours_.begin(), ours_.end(), pod.spec.scheduler_name) != ours_.end();
  }
  void forget(const Symbol& uid) {
    pods_.erase(uid);
    api_.forget(uid);
    endWaiting(uid);
  }
  void endWaiting(const Symbol& uid) {
    const auto found = numbers_.find(uid);
    if (found == numbers_.end()) return;
    waiting_.erase(found->second);
    numbers_.erase(found);
  }

  void updateClaims(const PodChange& change) {
    const auto& [before, after] = change;
    if (before != nullptr && !pods_.contains(before->meta.uid)) releaseClaims(before->meta.uid);
    if (before == nullptr && after != nullptr && !after->spec.node_name.empty())
      show(claims_.restore(after->meta.uid));
  }
  void dropSlices(const scheduling::NodeChange& change) {
    if (change.after != nullptr || change.before == nullptr) return;
    const auto is_local = [&](const auto& slice) {
      return slice.nodes.name == change.before->meta.name;
    };
    for (const auto& slice : objects_.all<kubeapi::ResourceSlice>()) {
      if (is_local(*slice))
        scheduler_.handle(kubeapi::ObjectChange<kubeapi::ResourceSlice>{slice, nullptr});
    }
    objects_.removeWhere<kubeapi::ResourceSlice>(is_local);
  }
  void show(const std::vector<VirtualClaims::Change>& changes) {
    for (const VirtualClaims::Change& change : changes) scheduler_.handle(change);
  }

  // Answers the scheduler's API requests until it makes no more.
  void answer() {
    for (auto requests = api_.takeRequests(); !requests.empty(); requests = api_.takeRequests()) {
      for (const auto& request : requests) {
        std::visit([this](const auto& each) { answer(each); }, request);
      }
    }
  }
  void answer(const BindRequest& request) {
    const Symbol& uid = request.pod.uid;
    KnownPod& known = pods_[uid];
    known.node = request.node;
    placed_.push_back({known.pod, request.node, {}});
    (scheduling::gangKeyOf(*known.pod) ? unseen_members_ : unseen_).push_back(uid);
    api_.forget(uid);
    endWaiting(uid);
    last_progress_ = clock_.now();
    scheduler_.handle(scheduling::BindAnswer{request, scheduling::BindOutcome::kBound, {}});
  }
  void answer(const PodStatusPatch& nomination) {
    scheduler_.handle(
        scheduling::NominationAnswer{nomination.pod, scheduling::WriteOutcome::kDone, {}});
  }
  void answer(const Eviction& eviction) {
    scheduler_.handle(scheduling::EvictionAnswer{eviction, scheduling::WriteOutcome::kDone, {}});
    const auto found = pods_.find(eviction.victim.uid);
    if (found == pods_.end()) return;
    const kubeapi::PodPtr victim = found->second.pod;
    preempted_.push_back(victim);
    last_progress_ = clock_.now();
    forget(victim->meta.uid);
    scheduler_.handle(PodChange{victim, nullptr});
    releaseClaims(victim->meta.uid);
  }
  void answer(const ObjectWrite& write) {
    if (std::holds_alternative<scheduling::ClaimWrite>(write.change)) {
      scheduling::ObjectWriteAnswer written{write, {}, {}};
      const auto changes = claims_.write(write, written);
      scheduler_.handle(written);
      return show(changes);
    }
    const std::string version = std::to_string(++last_version_);
    const BoundClaim bound = bindClaim(objects_, write, version);
    scheduler_.handle(scheduling::ObjectWriteAnswer{write, bound.error, version});
    if (bound.error.empty()) show(bound);
  }
  void show(const BoundClaim& bound) {
    for (const scheduling::ResourceChange& change :
         {scheduling::ResourceChange(bound.volume), scheduling::ResourceChange(bound.claim)}) {
      std::visit([this](const auto& each) { remember(each); }, change);
      scheduler_.handle(change);
    }
  }

  // Sends watch events for newly bound pods, and returns whether any were due. Each event copies
  // the pod, so it is sent only if a waiting pod may depend on others, for example by affinity.
  // Gang members are always sent, because a gang counts only those that the watch shows as bound.
  bool showBindings() {
    const auto needs_others = [&](const auto& waiting) {
      return any_pod_needs_others_ || snapshot::dependsOnOtherPods(*waiting.second);
    };
    if (unseen_members_.empty() &&
        (unseen_.empty() || std::ranges::none_of(waiting_, needs_others)))
      return false;
    for (const Symbol& uid :
         std::exchange(unseen_members_.empty() ? unseen_ : unseen_members_, {})) {
      const auto found = pods_.find(uid);
      if (found == pods_.end()) continue;
      KnownPod& known = found->second;
      known.pod = onNode(*known.pod, known.node);
      scheduler_.handle(PodChange{nullptr, known.pod});
    }
    answer();
    return true;
  }

  // A claim that had its node before the simulation began gets no write from the scheduler: its
  // provisioner is at work already. False: no waiting pod has such a claim.
  bool finishProvisioning() {
    static const Symbol selected(kubeapi::kSelectedNode);
    std::vector<ObjectWrite> underway;
    for (const auto& [number, pod] : waiting_) {
      for (const kubeapi::PodVolume& volume : pod->spec.volumes) {
        const auto claim = objects_.find<kubeapi::PersistentVolumeClaim>(
            pod->meta.ns, scheduling::claimNameOf(*pod, volume));
        const Symbol* node = claim == nullptr ? nullptr : claim->meta.annotations.find(selected);
        if (node == nullptr || !claim->volume_name.empty()) continue;
        ObjectWrite& write = underway.emplace_back();
        write.ns = claim->meta.ns;
        write.name = claim->meta.name;
        write.change = scheduling::SelectNode{*node};
      }
    }
    for (const ObjectWrite& write : underway)
      show(bindClaim(objects_, write, std::to_string(++last_version_)));
    answer();
    return !underway.empty();
  }

  // The scheduler reports why an incomplete gang waits only after a delay.
  [[nodiscard]] bool mayReportGangAt(base::SteadyTime time) const {
    static const base::Duration delay = scheduling::SchedulerOptions().incomplete_gang_delay;
    return time <= clock_.now() + delay && std::ranges::any_of(waiting_, [](const auto& waiting) {
             return scheduling::gangKeyOf(*waiting.second).has_value();
           });
  }

  // Advances the clock to the next timer. Returns false if waiting longer cannot help any pod.
  bool passTime() {
    const scheduling::QueueCounts counts = scheduler_.queueCounts();
    const base::SteadyTime next = scheduler_.nextTimer();
    const bool due = counts.active + counts.backoff > 0 || scheduler_.outstandingBinds() > 0 ||
                     mayReportGangAt(next);
    if (!due || next == base::SteadyTime::max() || next > last_progress_ + kPatience) return false;
    clock_.advance(std::max(next - clock_.now(), base::Duration(std::chrono::milliseconds(1))));
    scheduler_.runTimers();
    return true;
  }

  std::vector<PodResult> takeResults() {
    std::vector<PodResult> results = std::exchange(placed_, {});
    for (const auto& [number, pod] : waiting_) {
      std::string message = api_.messageOf(pod->meta.uid);
      if (message.empty()) {
        static const Symbol scheduled("PodScheduled");
        const auto* condition = kubeapi::findCondition(pod->status.conditions, scheduled);
        if (condition != nullptr) message = condition->message;
      }
      if (const auto refusal = scheduling::unsupportedFeature(*pod)) message = refusal->message;
      if (!pod->spec.scheduling_gates.empty()) message = "the pod has scheduling gates";
      results.push_back({pod, {}, std::move(message)});
    }
    return results;
  }

  // True if preemption or default spread constraints make every pod depend on the bound pods.
  bool any_pod_needs_others_;
  base::ManualClock clock_;
  VirtualApi api_;
  VirtualClaims claims_;
  scheduling::Scheduler scheduler_;
  std::vector<Symbol> ours_;                          // scheduler names
  snapshot::ClusterObjects objects_;                  // without pods and ResourceClaims
  std::unordered_map<Symbol, KnownPod> pods_;         // by uid, those that occupy or need a node
  std::map<std::uint64_t, kubeapi::PodPtr> waiting_;  // in the order in which they came
  std::unordered_map<Symbol, std::uint64_t> numbers_;
  std::uint64_t last_number_ = 0;
  std::vector<PodResult> placed_;       // since the last takeResults()
  std::vector<Symbol> unseen_;          // bound, and not shown by the watch yet
  std::vector<Symbol> unseen_members_;  // like unseen_, but for gang members
  std::vector<kubeapi::PodPtr> preempted_;
  std::uint64_t last_version_ = 9'000'000'000'000'000'000U;  // newer than all that are read
  base::SteadyTime last_progress_{};
};

VirtualCluster::VirtualCluster(const snapshot::ClusterObjects& objects,
                               const VirtualClusterOptions& options)
    : impl_(std::make_unique<Impl>(options)) {
  const auto add_all = [&]<typename T>(const scheduling::WatchedResource<T>&) {
    for (const auto& object : objects.all<T>()) apply(kubeapi::ObjectChange<T>{nullptr, object});
  };
  scheduling::forEachWatchedResource(add_all);
  if (options.memory != nullptr) impl_->restore(*options.memory);
}
VirtualCluster::~VirtualCluster() = default;

void VirtualCluster::applyChange(const scheduling::ResourceChange& change) { impl_->apply(change); }
void VirtualCluster::releaseClaimsOf(const kubeapi::Pod& pod) {
  impl_->releaseClaims(pod.meta.uid);
}
scheduling::PodInspection VirtualCluster::inspect(const kubeapi::PodPtr& pod,
                                                  const Symbol& only_node) {
  return impl_->inspect(pod, only_node);
}
scheduling::Scheduler& VirtualCluster::scheduler() { return impl_->scheduler(); }
std::vector<PodResult> VirtualCluster::schedule(const std::function<void(std::size_t)>& progress) {
  return impl_->schedule(progress);
}
void VirtualCluster::advance(base::Duration time) { impl_->advance(time); }
base::WallTime VirtualCluster::now() const { return impl_->now(); }
Symbol VirtualCluster::nodeOf(const kubeapi::Pod& pod) const { return impl_->nodeOf(pod.meta.uid); }
const std::vector<kubeapi::PodPtr>& VirtualCluster::preempted() const { return impl_->preempted(); }

}  // namespace stowage::simulation
