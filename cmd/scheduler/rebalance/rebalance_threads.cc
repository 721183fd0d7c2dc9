#include "cmd/scheduler/rebalance/rebalance_threads.h"

#include <algorithm>
#include <exception>
#include <utility>

#include "base/log.h"
#include "cmd/scheduler/pages/ask_loop.h"
#include "drains/drain_controller.h"

namespace stowage::scheduler_cmd {

RebalanceThreads::RebalanceThreads(ClusterAccess access, const config::SchedulerConfig& config,
                                   DegradedFeatures& degraded, base::MetricSink& metrics)
    : access_(std::move(access)),
      degraded_(degraded),
      hot_gauge_(metrics.gauge("stowage_scheduler_hot_nodes",
                               "Nodes that pods avoid because of their real usage.", {})),
      reconfigured_(access_.clock),
      cluster_(access_, stop_.get_token()),
      rebalancer_(cluster_, access_.clock, access_.events, metrics,
                  drains::drainController(access_.summary)),
      config_(std::make_shared<const config::SchedulerConfig>(config)) {}

void RebalanceThreads::configure(const config::SchedulerConfig& config) {
  const base::MutexLock lock(mutex_);
  config_ = std::make_shared<const config::SchedulerConfig>(config);
  reconfigured_.notify();
}

RebalanceThreads::ConfigPtr RebalanceThreads::currentConfig() const {
  const base::MutexLock lock(mutex_);
  return config_;
}

void RebalanceThreads::start() {
  const base::MutexLock lock(mutex_);
  if (shown_ != nullptr) return;
  auto none = std::make_shared<rebalancing::Plan>();
  none->mode = config::modeName(config_->rebalancing.mode);
  none->state = "making a plan";
  shown_ = std::move(none);
  rebalancing_ = std::jthread([this] { repeat(&RebalanceThreads::rebalance); });
  measuring_ = std::jthread([this] { repeat(&RebalanceThreads::findHotNodes); });
}

void RebalanceThreads::repeat(Work work) {
  while (!stop_.stop_requested()) {
    const std::uint64_t seen = reconfigured_.notifications();
    const ConfigPtr config = currentConfig();
    base::Duration rest = std::chrono::minutes(1);
    try {
      rest = (this->*work)(config);
    } catch (const std::exception& error) {
      base::log().error("exception while rebalancing; scheduling goes on",
                        {{"error", error.what()}});
    }
    reconfigured_.sleepUntil(access_.clock.now() + rest, seen, stop_.get_token());
  }
}

base::Duration RebalanceThreads::rebalance(const ConfigPtr& config) {
  if (std::exchange(applied_, config) != config) rebalancer_.configure(*config);
  const base::SteadyTime began = access_.clock.now();
  cluster_.controllers().want({!rebalancer_.isOff(), rebalancer_.reconcilesSurges()});
  const base::Duration rest = rebalancer_.step(stop_.get_token());
  const rebalancing::Rebalancer::Refusals refusals = rebalancer_.refusals();
  degraded_.resourceRefused(kControllers,
                            refusals.controllers.empty()
                                ? ""
                                : "the scheduler may not list and watch " + refusals.controllers);
  degraded_.resourceRefused(kRebalancerHistory, refusals.history);
  degraded_.resourceRefused(kPodSelectors,
                            refusals.selectors.empty()
                                ? ""
                                : "the scheduler may not list and watch " + refusals.selectors);
  auto plan = std::make_shared<const rebalancing::Plan>(rebalancer_.plan());
  const base::MutexLock lock(mutex_);
  shown_ = std::move(plan);
  if (rebalancer_.isUrgent()) return {};
  // Each step examines the whole cluster, so pause longer after a slow step to limit the CPU usage.
  return std::max(
      rest, std::min<base::Duration>(3 * (access_.clock.now() - began), std::chrono::seconds(3)));
}

base::Status RebalanceThreads::readMetrics(const config::HotNodesConfig& config) {
  const auto list = [&](const char* version) {
    return access_.api.get(k8sclient::resourcePath({"metrics.k8s.io", version, "nodes"}, ""), {},
                           stop_.get_token());
  };
  auto answer = list("v1");
  if (!answer && answer.error().code == base::Code::kNotFound) answer = list("v1beta1");
  if (!answer && answer.error().code == base::Code::kNotFound)
    return {base::Code::kNotFound, "the API is not served; install metrics-server"};
  if (!answer) return answer.error().toStatus();
  const auto newly_hot = hot_.update(*answer, access_.objects(), config, access_.clock.wallNow());
  if (!newly_hot) return newly_hot.error();
  for (const auto& [node, usage] : *newly_hot) {
    access_.events.recordNode({"NodeHot", "Scheduling",
                               "The node uses " + usage + ", so pods go to other nodes first",
                               node->meta.name, node->meta.uid, rebalancing::kRebalancer});
  }
  return {};
}

base::Duration RebalanceThreads::findHotNodes(const ConfigPtr& config) {
  const config::HotNodesConfig& settings = config->hot_nodes;
  if (!access_.loop.synced()) return std::chrono::seconds(1);
  const base::Status read = settings.enabled ? readMetrics(settings) : base::Status();
  if (stop_.stop_requested()) return {};
  if (!settings.enabled || !read.ok()) hot_.clear();
  access_.loop.push(
      [hot = hot_.names()](scheduling::Scheduler& scheduler) { scheduler.setHotNodes(hot); },
      stop_.get_token());
  hot_gauge_.set(static_cast<double>(hot_.names().size()));
  degraded_.resourceRefused(kNodeMetrics, read.message());
  return settings.interval;
}

serving::HttpReply RebalanceThreads::page() const {
  std::shared_ptr<const rebalancing::Plan> plan;
  {
    const base::MutexLock lock(mutex_);
    plan = shown_;
  }
  if (plan == nullptr)
    return plainReply(503,
                      "this replica does not lead; ask the pod that holds the scheduler's Lease");
  return {200, "application/json", rebalancing::planJson(*plan)};
}

}  // namespace stowage::scheduler_cmd
