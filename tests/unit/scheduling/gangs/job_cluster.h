// JobCluster simulates nodes with eight GPUs each, Jobs and the Job controller on a virtual clock.
// It observes only the scheduler's API calls, and throws if they violate an invariant. Not thread
// safe.
#pragma once

#include <fmt/format.h>

#include <functional>
#include <list>
#include <map>

#include "testing/scheduling/scheduler_harness.h"

namespace stowage::testing::job_cluster {

using namespace std::chrono_literals;
using base::Duration;
using base::Symbol;

inline constexpr const char* kGpu = "nvidia.com/gpu";
inline constexpr int kGpusOfNode = 8;

class JobCluster {
 public:
  struct Job {
    std::string name;
    std::vector<int> gpus;  // one entry per pod; a Job with one pod is not a gang
    Duration left{};        // remaining run time, which decreases only while all pods run
    int priority = 0;
    bool one_rack = false;
    bool fits = true;  // whether the Job would fit in the empty cluster

    std::string uid = {};
    Duration created{};
    std::optional<Duration> started = {};
    std::optional<Duration> whole_since = {};
    int resumed = 0;
    bool ended = false;
  };

  JobCluster(const config::GangsConfig& gangs, bool verbose) : verbose_(verbose) {
    options_.preemption = true;
    options_.gangs = gangs;
    changeLeader();
  }

  [[nodiscard]] Duration now() const { return now_; }
  void after(Duration delay, std::function<void()> step) {
    agenda_.emplace(now_ + delay, std::move(step));
  }
  void runUntil(Duration end) {
    for (int rounds = 0; now_ < end; ++rounds) {
      require(rounds < 10'000'000, "time stands still");
      while (!agenda_.empty() && agenda_.begin()->first <= now_)
        agenda_.extract(agenda_.begin()).mapped()();
      for (int calls = 0; leader_->settle(), serve(); ++calls)
        require(calls < 1000, "the scheduler spins");
      const base::SteadyTime timer =
          std::min(leader_->scheduler->nextTimer(), leader_->clock.now() + 1h);
      Duration step = std::min(end - now_, std::max<Duration>(timer - leader_->clock.now(), 1ms));
      if (!agenda_.empty()) step = std::min(step, agenda_.begin()->first - now_);
      for (const auto& [uid, pod] : pods_) {
        if (pod.job->whole_since && !pod.job->ended) gpu_time += pod.gpus * base::inSeconds(step);
      }
      now_ += step;
      leader_->advance(step);
    }
    require(leader_->metrics.value("stowage_scheduler_pod_faults_total") == 0, "an internal error");
  }

  // Starts a new scheduler, which knows only the objects in the API server.
  void changeLeader() {
    note("a new leader");
    leader_ = std::make_unique<SchedulerHarness>(options_);
    leader_->traces.wanted = false;
    leader_->advance(now_);
    for (const auto& [name, node] : nodes_) leader_->add(node);
    for (const auto& [uid, pod] : pods_)
      leader_->scheduler->handle(scheduling::PodChange{nullptr, pod.object});
  }
  void addNode(int rack) {
    const std::string name = fmt::format("n{}", ++last_number_);
    note(fmt::format("node {} in rack {}", name, rack));
    leader_->add(nodes_[name] =
                     makeNode(name).cpu("64").memory("512Gi").allocatable(kGpu, "8").label(
                         "rack", std::to_string(rack)));
  }
  // Makes a node unreachable. Its pods remain terminating until the node is replaced.
  void loseNode(std::size_t choice, Duration replaced_after) {
    const kubeapi::NodePtr old =
        std::next(nodes_.begin(), static_cast<std::ptrdiff_t>(choice % nodes_.size()))->second;
    if (!old->taints.empty()) return;
    note("lost: " + old->meta.name.str());
    auto node = std::make_shared<kubeapi::Node>(*old);
    node->taints.push_back(
        {"node.kubernetes.io/unreachable", "", kubeapi::TaintEffect::kNoSchedule});
    leader_->add(nodes_[node->meta.name] = node);
    for (const Symbol& uid :
         podsWhere([&](const Pod& pod) { return pod.node() == node->meta.name; }))
      terminate(uid);
    after(replaced_after, [this, node] {
      for (const Symbol& uid :
           podsWhere([&](const Pod& pod) { return pod.node() == node->meta.name; }))
        remove(uid);
      nodes_.erase(node->meta.name);
      leader_->scheduler->handle(scheduling::NodeChange{node, nullptr});
      addNode(std::stoi(node->meta.labels.find("rack")->str()));
    });
  }

  Job& submit(Job given) {
    Job& job = jobs.emplace_back(std::move(given));
    job.uid = fmt::format("{}.{}", job.name, ++last_number_);
    job.created = now_;
    for (const int gpus : job.gpus) createPod(job, gpus);
    return job;
  }
  // Deletes and recreates a Job. The garbage collector removes one old pod every two seconds.
  void createAgain(Job& job, std::vector<int> gpus, bool fits) {
    if (std::exchange(job.ended, true)) return;
    Duration delay{};
    for (const Symbol& uid : podsWhere([&](const Pod& pod) { return pod.job == &job; }))
      after(delay += 2s, [this, uid] { remove(uid); });
    submit({job.name, std::move(gpus), job.left, job.priority, job.one_rack, fits});
  }
  void failMember(const Job& job, std::size_t choice) {
    const auto running = podsWhere([&](const Pod& pod) { return pod.job == &job && pod.runs(); });
    if (running.empty()) return;
    const Symbol& uid = running[choice % running.size()];
    terminate(uid);
    remove(uid);
  }
  [[nodiscard]] std::size_t waitingSinglePods() const {
    return podsWhere([](const Pod& pod) { return pod.job->gpus.size() == 1 && pod.node().empty(); })
        .size();
  }

  std::list<Job> jobs;
  double gpu_time = 0;  // GPU seconds used by Jobs while all their pods were running
  std::map<std::string, std::uint64_t> counts;

 private:
  struct Pod {
    kubeapi::PodPtr object;
    Job* job = nullptr;
    int gpus = 0;
    [[nodiscard]] const Symbol& node() const { return object->spec.node_name; }
    [[nodiscard]] bool runs() const { return !node().empty() && !object->meta.deletion_time; }
  };

  static void require(bool holds, const std::string& otherwise) {
    if (!holds) throw std::runtime_error(otherwise);
  }
  void note(const std::string& text) const {
    if (verbose_) fmt::print("{:7.1f} {}\n", base::inSeconds(now_), text);
  }
  std::vector<Symbol> podsWhere(const std::function<bool(const Pod&)>& wanted) const {
    std::vector<Symbol> uids;
    for (const auto& [uid, pod] : pods_) {
      if (wanted(pod)) uids.push_back(uid);
    }
    return uids;
  }
  std::size_t runningOf(const Job& job) const {
    return podsWhere([&](const Pod& pod) { return pod.job == &job && pod.runs(); }).size();
  }
  void update(Pod& pod, const std::function<void(kubeapi::Pod&)>& edit) {
    auto copy = std::make_shared<kubeapi::Pod>(*pod.object);
    edit(*copy);
    leader_->scheduler->handle(scheduling::PodChange{std::exchange(pod.object, copy), copy});
  }

  void createPod(Job& job, int gpus) {
    if (job.ended) return;
    const std::string name = fmt::format("{}-{}", job.name, ++last_number_);
    PodBuilder pod = makePod(name);
    pod.cpu(std::to_string(gpus))
        .request(kGpu, std::to_string(gpus))
        .priority(job.priority)
        .owner("Job", job.name);
    pod.created(std::chrono::floor<std::chrono::seconds>(leader_->clock.wallNow()));
    pod.edit().meta.owners.front().uid = job.uid;
    if (job.gpus.size() > 1)
      pod.annotation("stowage.dev/min-count", std::to_string(job.gpus.size()));
    if (job.one_rack) pod.annotation("stowage.dev/topology-key", "rack");
    const kubeapi::PodPtr made = pod.build();
    note(fmt::format("pod {} of {}, {} GPUs, priority {}, one rack {}", name, job.gpus.size(), gpus,
                     job.priority, job.one_rack));
    pods_[made->meta.uid] = {made, &job, gpus};
    leader_->scheduler->handle(scheduling::PodChange{nullptr, made});
  }
  // Starts the pod's termination. The Job controller creates a replacement after its backoff.
  void terminate(const Symbol& uid) {
    Pod& pod = pods_.at(uid);
    if (pod.object->meta.deletion_time) return;
    Job& job = *pod.job;
    if (const auto since = std::exchange(job.whole_since, std::nullopt)) job.left -= now_ - *since;
    note("terminates: " + pod.object->meta.name.str());
    update(pod,
           [&](kubeapi::Pod& object) { object.meta.deletion_time = leader_->clock.wallNow(); });
    after(10s, [this, &job, gpus = pod.gpus] { createPod(job, gpus); });
  }
  void remove(const Symbol& uid) {
    const auto pod = pods_.extract(uid);
    if (pod.empty()) return;
    note("gone: " + pod.mapped().object->meta.name.str());
    leader_->remove(pod.mapped().object);
  }

  void bind(const scheduling::BindRequest& request) {
    Pod& pod = pods_.at(request.pod.uid);
    Job& job = *pod.job;
    note(fmt::format("bound: {} on {}", request.pod.name.view(), request.node.view()));
    int used = pod.gpus;
    const auto rackOf = [&](const Symbol& node) {
      return *nodes_.at(node)->meta.labels.find("rack");
    };
    for (const auto& [uid, other] : pods_) {
      used += other.node() == request.node ? other.gpus : 0;
      if (job.one_rack && other.job == &job && other.runs())
        require(rackOf(other.node()) == rackOf(request.node), job.name + " leaves its rack");
    }
    require(used <= kGpusOfNode, job.name + " overfills a node");
    leader_->scheduler->handle(
        scheduling::BindAnswer{request, scheduling::BindOutcome::kBound, ""});
    update(pod, [&](kubeapi::Pod& object) {
      object.spec.node_name = request.node;
      object.status.start_time = leader_->clock.wallNow();
    });
    if (runningOf(job) < job.gpus.size()) return;
    if (!job.started) job.started = now_;
    job.whole_since = now_;
    after(job.left, [this, &job, resumed = ++job.resumed] {
      if (job.resumed != resumed || !job.whole_since || std::exchange(job.ended, true)) return;
      for (const Symbol& uid : podsWhere([&](const Pod& each) { return each.job == &job; }))
        remove(uid);
    });
  }

  void patch(const scheduling::PodStatusPatch& given) {
    const auto found = pods_.find(given.pod.uid);
    if (found == pods_.end()) return;
    note(fmt::format("patch: {} [{}] {}", given.pod.name.view(), given.nominated_node.value_or("-"),
                     given.message));
    if (const std::size_t held = given.message.find("held for gang default/");
        held != std::string::npos) {
      ++counts[given.message.find("the first in the queue") == std::string::npos
                   ? "held for a lost member"
                   : "held for the first"];
      for (const Job& job : jobs) {
        require(job.fits || job.ended ||
                    given.message.find("/" + job.name + ",", held) == std::string::npos,
                job.name + " could never fit, and holds room");
      }
    }
    update(found->second, [&](kubeapi::Pod& object) {
      if (given.nominated_node) object.status.nominated_node = *given.nominated_node;
      if (!given.condition_type.empty())
        object.status.conditions = {{given.condition_type, given.status, given.reason,
                                     given.message, given.last_transition_time, 0}};
    });
  }

  void evict(const scheduling::Eviction& eviction) {
    const Symbol uid = eviction.victim.uid;
    leader_->scheduler->handle(
        scheduling::EvictionAnswer{eviction, scheduling::WriteOutcome::kDone, ""});
    if (!pods_.contains(uid)) return;
    const Job& job = *pods_.at(uid).job;
    const bool preempted = !eviction.preemptor.uid.empty();
    ++counts[preempted ? "preempted" : "evicted below the minimum"];
    require(preempted || !job.whole_since, job.name + " is evicted although it is whole");
    if (eviction.mark) patch(*eviction.mark);
    terminate(uid);
    after(5s, [this, uid] { remove(uid); });
  }

  // Serves the scheduler's pending API calls. Returns false if there were none.
  bool serve() {
    SchedulerHarness& h = *leader_;
    const auto binds = std::exchange(h.binder.requests, {});
    const auto patches = std::exchange(h.status.patches, {});
    const auto nominations = std::exchange(h.evictor.nominations, {});
    const auto evictions = std::exchange(h.evictor.evictions, {});
    std::map<const Job*, std::size_t> starting;
    for (const auto& request : binds) ++starting[pods_.at(request.pod.uid).job];
    for (const auto& [job, count] : starting)
      require(job->ended || runningOf(*job) > 0 || count == job->gpus.size(),
              job->name + " starts in part");
    for (const auto& each : patches) patch(each);
    for (const auto& each : binds) bind(each);
    for (const auto& each : nominations) {
      patch(each);
      h.scheduler->handle(
          scheduling::NominationAnswer{each.pod, scheduling::WriteOutcome::kDone, ""});
    }
    for (const auto& each : evictions) evict(each);
    return binds.size() + patches.size() + nominations.size() + evictions.size() > 0;
  }

  const bool verbose_;
  HarnessOptions options_;
  std::unique_ptr<SchedulerHarness> leader_;
  Duration now_{};
  std::multimap<Duration, std::function<void()>> agenda_;
  std::map<Symbol, kubeapi::NodePtr> nodes_;
  std::map<Symbol, Pod> pods_;  // by uid
  int last_number_ = 0;
};

}  // namespace stowage::testing::job_cluster
