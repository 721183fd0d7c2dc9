// Story runs a random scenario of competing gangs and checks the invariants in gang_world.h. API
// calls, responses and watch events are reordered, binds and volume provisioning fail, and the
// scheduler crashes. Not thread safe.
#pragma once

#include <fmt/format.h>

#include <functional>

#include "base/rng.h"
#include "testing/builders/storage_builder.h"
#include "testing/scheduling/scheduler_harness.h"
#include "unit/scheduling/gangs/gang_world.h"

namespace stowage::testing::gang_stories {

using scheduling::BindOutcome;
using scheduling::WriteOutcome;
using namespace std::chrono_literals;
using Counts = std::map<std::string, std::uint64_t>;

class Story : GangWorld {
 public:
  Story(std::uint64_t seed, Counts& counts, bool verbose)
      : rng_(seed), counts_(counts), verbose_(verbose) {}

  // Throws if the scheduler violates an invariant.
  void play() {
    priorities_ = oneIn(3) ? 3 : 1;
    for (int i = 2 + below(4); i > 0; --i) addNode();
    startLeader();
    for (int round = 0; round < 3; ++round) {
      faults_ = true;
      for (int i = 1 + below(3); i > 0; --i) addGang();
      for (int i = below(150); i > 0; --i) randomStep();
      rest();
    }
    for (Gang& gang : gangs) createAll(gang);
    rest();
    while (endStartedGang()) rest();
    checkAtEnd();
  }

 private:
  using Steps = std::vector<std::function<void()>>;

  int below(std::size_t bound) { return static_cast<int>(rng_.below(bound)); }
  bool oneIn(std::size_t n) { return below(n) == 0; }
  bool fault(std::size_t n) { return faults_ && oneIn(n); }
  void note(const char* what, const std::string& details = "") {
    ++counts_[what];
    if (verbose_) fmt::print("{}: {}\n", what, details);
  }
  bool runOneOf(Steps& steps) {
    if (steps.empty()) return false;
    std::swap(steps[below(steps.size())], steps.back());
    const auto step = std::move(steps.back());
    steps.pop_back();
    step();
    return true;
  }

  // ---- users and controllers ----

  void publish(const scheduling::ResourceChange& change) {
    objects_.push_back(change);
    watch_.push_back(change);
  }
  void store(Member& member, const kubeapi::PodPtr& pod) {
    watch_.emplace_back(scheduling::PodChange{std::exchange(member.pod, pod), pod});
  }

  void addNode() {
    const std::string name = fmt::format("n{}", nodes.size());
    const Node node = nodes[base::Symbol(name)] = {4 << below(2), below(kRacks)};
    note("nodes", fmt::format("{}, {} cores, rack {}", name, node.cores, node.rack));
    publish(seen(makeNode(name)
                     .cpu(std::to_string(node.cores))
                     .memory("64Gi")
                     .label("rack", std::to_string(node.rack))));
  }

  void addGang() {
    Gang& gang = gangs.emplace_back();
    gang.name = fmt::format("g{}", gangs.size());
    gang.kind = static_cast<Kind>(below(5));
    gang.has_object = gang.kind >= Kind::kLabel;
    gang.priority = below(priorities_);
    gang.has_claims = oneIn(4);
    int extra = 0;
    if (gang.kind != Kind::kLonePod) {
      gang.minimum = 2 + below(4);
      gang.one_rack = oneIn(4);
      gang.evicted_whole = oneIn(2);
      extra = oneIn(3) ? 1 + below(2) : 0;
    }
    int cores = 1 << below(3);
    gang.members.resize(gang.minimum + extra);
    for (Member& member : gang.members) {
      member.cores = cores;
      if (extra == 0 && cores > 1 && oneIn(4)) cores /= 2;
      if (gang.has_claims) publish(seen(makeClaim(nameOf(gang, member)).cls("made")));
    }
    note("gangs", fmt::format("{}, kind {}, minimum {}, priority {}, one rack {}, claims {}",
                              gang.name, static_cast<int>(gang.kind), gang.minimum, gang.priority,
                              gang.one_rack, gang.has_claims));
    if (oneIn(2)) createAll(gang);
  }

  static std::string nameOf(const Gang& gang, const Member& member) {
    return fmt::format("{}-{}", gang.name, &member - gang.members.data());
  }

  void createObject(Gang& gang) {
    if (std::exchange(gang.has_object, true)) return;
    kubeapi::PodGroup object;
    object.meta = makePod(gang.name).build()->meta;
    object.policy = kubeapi::PodGroup::Policy::kGang;
    object.min_count = gang.minimum;
    object.priority = gang.priority;
    const auto create = [&]<typename T>(const T& typed) {
      publish(seen(std::make_shared<const T>(typed)));
    };
    if (gang.kind == Kind::kKubernetes) create(object);
    if (gang.kind == Kind::kCoscheduling) create(kubeapi::CoschedulingPodGroup{object});
    if (gang.kind == Kind::kVolcano) create(kubeapi::VolcanoPodGroup{object});
  }

  void createPod(Gang& gang, Member& member) {
    if (gang.ended || member.pod != nullptr) return;
    const std::string name = nameOf(gang, member);
    PodBuilder pod = makePod(name);
    pod.uid(fmt::format("{}.{}", name, by_uid_.size()));
    pod.cpu(std::to_string(member.cores)).priority(gang.priority);
    if (gang.kind == Kind::kKubernetes) pod.edit().spec.scheduling_group = base::Symbol(gang.name);
    if (gang.kind == Kind::kCoscheduling) pod.label("scheduling.x-k8s.io/pod-group", gang.name);
    if (gang.kind == Kind::kVolcano) pod.annotation("scheduling.k8s.io/group-name", gang.name);
    if (gang.kind == Kind::kLabel)
      pod.owner("Job", gang.name).annotation("stowage.dev/min-count", std::to_string(gang.minimum));
    if (gang.one_rack) pod.annotation("stowage.dev/topology-key", "rack");
    if (gang.evicted_whole) pod.annotation("stowage.dev/disruption-mode", "All");
    if (gang.has_claims) pod.claim(name);
    store(member, pod);
    by_uid_[member.pod->meta.uid] = {&gang, &member};
    note("pods", fmt::format("{}, {} cores", name, member.cores));
  }

  void createAll(Gang& gang) {
    createObject(gang);
    for (Member& member : gang.members) createPod(gang, member);
  }

  void end(Gang& gang) {
    if (std::exchange(gang.ended, true)) return;
    note(gang.running() >= gang.minimum ? "finished" : "cancelled", gang.name);
    for (Member& member : gang.members) {
      if (member.pod != nullptr) store(member, nullptr);
    }
  }

  bool endStartedGang() {
    const auto gang =
        std::ranges::find_if(gangs, [](const Gang& g) { return g.running() >= g.minimum; });
    if (gang != gangs.end()) end(*gang);
    return gang != gangs.end();
  }

  // ---- the API server ----

  Gang& gangOf(const scheduling::PodRef& ref) { return *by_uid_.at(ref.uid).first; }
  // Returns null if the pod no longer exists.
  Member* find(const scheduling::PodRef& ref) {
    Member* member = by_uid_.at(ref.uid).second;
    return member->pod != nullptr && member->pod->meta.uid == ref.uid ? member : nullptr;
  }
  void answer(const scheduling::Answer& given) {
    answers_.emplace_back([this, given] { leader_->scheduler->handle(given); });
  }

  BindOutcome bind(const scheduling::BindRequest& request) {
    Gang& gang = gangOf(request.pod);
    Member* member = find(request.pod);
    if (member == nullptr) return BindOutcome::kGone;
    require(member->pod->spec.node_name.empty(), gang, "has a pod that is bound twice");
    const std::string details = request.pod.name.str() + " on " + request.node.str();
    if (fault(5)) {
      note("refused binds", details);
      gang.hurt = true;
      return std::array{BindOutcome::kRejected, BindOutcome::kFailed, BindOutcome::kNoConnection,
                        BindOutcome::kUnknown}
          .at(below(4));
    }
    note("binds", details);
    checkBind(gang, *member, request.node);
    gang.ever_bound = true;
    store(*member, boundCopy(member->pod, request.node));
    return fault(10) ? BindOutcome::kUnknown : BindOutcome::kBound;
  }

  WriteOutcome patch(const scheduling::PodStatusPatch& given) {
    Member* member = find(given.pod);
    if (member == nullptr) return WriteOutcome::kGone;
    note("patches", fmt::format("{} [{}] {}", given.pod.name.view(),
                                given.nominated_node.value_or("-"), given.message));
    auto pod = std::make_shared<kubeapi::Pod>(*member->pod);
    if (given.nominated_node) pod->status.nominated_node = base::Symbol(*given.nominated_node);
    if (!given.condition_type.empty()) {
      pod->status.conditions = {{base::Symbol(given.condition_type), base::Symbol(given.status),
                                 given.reason, given.message, given.last_transition_time,
                                 given.observed_generation}};
    }
    store(*member, pod);
    return WriteOutcome::kDone;
  }

  // Marks a running victim as terminating. A later step removes and recreates it, as the kubelet
  // and its controller would.
  WriteOutcome evict(const scheduling::Eviction& eviction) {
    Gang& gang = gangOf(eviction.victim);
    require(gang.priority < gangOf(eviction.preemptor).priority, gang,
            "is evicted without a lower priority");
    Member* member = find(eviction.victim);
    if (member == nullptr) return WriteOutcome::kGone;
    note("evictions", eviction.victim.name.str());
    gang.hurt = true;
    const auto recreate = [this, &gang, member, victim = eviction.victim] {
      if (find(victim) != nullptr) store(*member, nullptr);
      createPod(gang, *member);
    };
    if (member->waits()) {
      recreate();
    } else {
      if (eviction.mark) patch(*eviction.mark);
      auto pod = std::make_shared<kubeapi::Pod>(*member->pod);
      pod->meta.deletion_time = leader_->clock.wallNow();
      store(*member, pod);
      kubelets_.emplace_back(recreate);
    }
    return WriteOutcome::kDone;
  }

  // Provisions the claim's volume. Returns an error message, which is empty on success.
  std::string provision(const scheduling::ObjectWrite& write) {
    Member& member = *by_uid_.at(write.pod.uid).second;
    const std::string name = write.name.str();
    if (member.has_volume || fault(5)) {
      note("refused volumes", name);
      return "refused";
    }
    member.has_volume = true;
    publish(seen(makeVolume(name).cls("made").claimedBy("default", name, "uid-" + name)));
    publish(seen(makeClaim(name).cls("made").version("2").boundTo(name).selectedNode(
        std::get<scheduling::SelectNode>(write.change).node.view())));
    return "";
  }

  // ---- the scheduler ----

  void startLeader() {
    HarnessOptions options;
    options.preemption = true;
    leader_ = std::make_unique<SchedulerHarness>(options);
    leader_->traces.wanted = false;
    leader_->see(makeClass("made").waits());
    calls_.clear();
    answers_.clear();
    watch_.clear();
    for (const auto& object : objects_) leader_->scheduler->handle(object);
    for (Gang& gang : gangs) {
      gang.hurt |= std::exchange(gang.sent, false);
      for (const Member& member : gang.members) {
        if (member.pod != nullptr) leader_->add(member.pod);
      }
    }
  }

  // Collects the API calls that the scheduler has made since the last step.
  void collect() {
    SchedulerHarness& h = *leader_;
    // The order of the calls can depend on memory addresses. Sorting them keeps each seed
    // reproducible.
    const auto uid = [](const auto& call) { return call.pod.uid; };
    std::ranges::stable_sort(h.binder.requests, std::less(), uid);
    std::ranges::stable_sort(h.status.patches, std::less(), uid);
    for (const auto& request : h.binder.requests) {
      Gang& gang = gangOf(request.pod);
      checkSent(gang, static_cast<int>(std::ranges::count(
                          h.binder.requests, &gang,
                          [this](const auto& each) { return &gangOf(each.pod); })));
      gang.sent = true;
      calls_.emplace_back(
          [=, this] { answer(scheduling::BindAnswer{request, bind(request), "no"}); });
    }
    for (const auto& each : h.status.patches) patch(each);
    for (const auto& each : h.evictor.nominations)
      answer(scheduling::NominationAnswer{each.pod, fault(20) ? WriteOutcome::kFailed : patch(each),
                                          ""});
    for (const auto& each : h.evictor.evictions)
      calls_.emplace_back([=, this] { answer(scheduling::EvictionAnswer{each, evict(each), ""}); });
    for (const auto& ref : h.reader.asked)
      answer(scheduling::PodReadAnswer{ref, by_uid_.at(ref.uid).second->pod});
    for (const auto& write : h.volumes.writes) {
      if (std::holds_alternative<scheduling::SelectNode>(write.change))
        calls_.emplace_back(
            [=, this] { answer(scheduling::ObjectWriteAnswer{write, provision(write), "2"}); });
    }
    [](auto&... lists) { (lists.clear(), ...); }(h.binder.requests, h.status.patches,
                                                 h.evictor.nominations, h.evictor.evictions,
                                                 h.reader.asked, h.volumes.writes);
  }

  bool deliver() {
    if (watch_.empty()) return false;
    leader_->scheduler->handle(watch_.front());
    watch_.pop_front();
    return true;
  }

  void randomStep() {
    Gang& gang = gangs[below(gangs.size())];
    const int dice = below(100);
    if (dice < 20) {
      for (int i = below(6); i >= 0; --i) deliver();
    } else if (dice < 40) {
      leader_->scheduler->scheduleOne();
    } else if (dice < 55) {
      if (runOneOf(calls_) && !calls_.empty() && oneIn(8)) {
        note("crashes");
        startLeader();
      }
    } else if (dice < 70) {
      runOneOf(answers_);
    } else if (dice < 78) {
      leader_->advance(below(2000) * 1ms);
    } else if (dice < 91) {
      createPod(gang, gang.members[below(gang.members.size())]);
    } else if (dice < 95) {
      createObject(gang);
    } else if (dice < 97) {
      runOneOf(kubelets_);
    } else if (dice < 99) {
      if (gang.running() >= gang.minimum || oneIn(4)) end(gang);
    } else if (oneIn(4)) {
      addNode();
    }
    collect();
  }

  // Runs without faults until the scheduler has been idle for longer than any backoff. It stops
  // before the periodic retry of all pending pods, which would hide a missed requeue. If capacity
  // that a gang needs may be reserved for another gang, it also waits for that reservation to
  // expire.
  void rest() {
    faults_ = false;
    scheduling::Scheduler& scheduler = *leader_->scheduler;
    base::SteadyTime quiet_until = leader_->clock.now() + 11s;
    bool awaited_holds = false;
    for (int steps = 0;; ++steps) {
      if (steps == 20000) throw std::runtime_error("the scheduler does not come to rest");
      const bool scheduled = oneIn(2) && watch_.size() < 3 && scheduler.scheduleOne();
      const bool acted = scheduled || deliver() || runOneOf(calls_) || runOneOf(answers_) ||
                         scheduler.scheduleOne() || runOneOf(kubelets_);
      collect();
      const base::SteadyTime now = leader_->clock.now();
      if (acted || !watch_.empty() || !calls_.empty() || !answers_.empty()) {
        quiet_until = std::max<base::SteadyTime>(quiet_until, now + 11s);
      } else if (scheduler.nextTimer() <= quiet_until) {
        leader_->advance(std::max(scheduler.nextTimer(), now) - now);
      } else if (isRoomHeldBack() && !std::exchange(awaited_holds, true)) {
        quiet_until = now + config::GangsConfig().hold_timeout + 11s;
      } else {
        break;
      }
    }
    note("rests");
    checkAtRest();
    scheduling::DumpRequest request;
    request.verify = true;
    const scheduling::StateDump dump = scheduler.dump(request);
    if (dump.assumed > 0 || std::ranges::any_of(dump.waiting_pods, [](const auto& pod) {
          return !pod.promised.empty();
        }))
      throw std::runtime_error("the scheduler keeps room for a pod that waits");
    if (dump.consistent != true || leader_->metrics.value("stowage_scheduler_pod_faults_total") > 0)
      throw std::runtime_error("the scheduler reports an internal error");
  }

  base::Rng rng_;
  Counts& counts_;
  const bool verbose_;
  std::size_t priorities_ = 1;
  bool faults_ = false;
  std::unique_ptr<SchedulerHarness> leader_;
  std::unordered_map<base::Symbol, std::pair<Gang*, Member*>> by_uid_;
  // Every published object other than a pod. startLeader() replays them to the new scheduler.
  std::vector<scheduling::ResourceChange> objects_;
  std::deque<scheduling::ResourceChange> watch_;
  Steps calls_, answers_, kubelets_;
};

}  // namespace stowage::testing::gang_stories
