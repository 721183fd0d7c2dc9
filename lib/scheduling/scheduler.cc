#include "scheduling/scheduler.h"

#include <algorithm>
#include <exception>
#include <type_traits>
#include <utility>

#include "base/check.h"
#include "base/log.h"
#include "base/rng.h"
#include "scheduling/algorithm/cluster_view.h"
#include "scheduling/algorithm/preemption/preemption_state.h"
#include "scheduling/binding/binding_cycle.h"
#include "scheduling/cache/self_check.h"
#include "scheduling/cycle/deferred_resizes.h"
#include "scheduling/cycle/event_handlers.h"
#include "scheduling/cycle/evictions.h"
#include "scheduling/cycle/reconfiguration.h"
#include "scheduling/cycle/scheduling_cycle.h"
#include "scheduling/metrics/packing_metrics.h"
#include "scheduling/metrics/reservation_metrics.h"
#include "scheduling/outcomes/bad_nodes.h"
#include "scheduling/plugins/packing/packing_args.h"
#include "scheduling/report/inspect_pod.h"
#include "scheduling/state/context.h"
#include "scheduling/state/nominations.h"
#include "scheduling/state/status_reporter.h"

namespace stowage::scheduling {
namespace {

std::vector<std::unique_ptr<ProfileRunner>> makeRunners(const SchedulerOptions& options,
                                                        ClusterCache& cache,
                                                        const base::Clock& clock) {
  STOWAGE_CHECK(!options.profiles.empty(), "a scheduler without profiles");
  std::vector<std::unique_ptr<ProfileRunner>> runners;
  for (const Profile& profile : options.profiles) {
    runners.push_back(std::make_unique<ProfileRunner>(profile, cache, options.max_shapes,
                                                      options.verify_caches, &clock));
  }
  return runners;
}

QueueOptions queueOptions(const SchedulerOptions& options) {
  return {options.pod_initial_backoff, options.pod_max_backoff, options.unschedulable_flush,
          options.features};
}

// Returns true if a new pod has taken the name, so that the update implies the old pod's deletion.
bool isReplacement(const PodChange& change) {
  return change.before != nullptr && change.after != nullptr &&
         !(change.before->meta.uid == change.after->meta.uid);
}

}  // namespace

class Scheduler::Impl {
 public:
  Impl(SchedulerOptions given, SchedulerPorts ports, base::Clock& clock, base::MetricSink& sink,
       const std::vector<BindingPluginFactory>& plugins)
      : options(std::move(given)),
        ports(ports),
        cache(options.features),
        profiles(makeRunners(options, cache, clock)),
        metrics(sink, profiles, options.features),
        packing(sink),
        reserved(sink),
        self_check(sink),
        bad_nodes(outcomes, sink),
        queue(queueOptions(options), clock,
              [this](Place place, std::string_view event) { metrics.enteredQueue(place, event); }),
        context{options,  this->ports, clock,     cache,        queue,
                profiles, metrics,     nominator, reservations, outcomes},
        rng(options.seed),
        cluster{cache,
                nominator,
                outcomes,
                options.extenders,
                ports.evictor == nullptr ? nullptr : &preemption,
                rng,
                clock,
                &context.avoided_by_all,
                &context.vacancies,
                &context.outlook},
        reporter(this->ports, clock),
        failures(context, reporter),
        binding(context, reporter, failures, plugins, sink),
        evictions(context, cluster, preemption, reporter, binding),
        resizes(context, cluster, reporter, evictions),
        extender_queue(context),
        moves(context, cluster),
        gangs(context, cluster, reporter, binding, evictions, moves, sink),
        event_handlers(context, binding, evictions, preemption, gangs),
        cycle(context, cluster, reporter, failures, binding, evictions, extender_queue, moves,
              gangs, sink) {
    STOWAGE_CHECK(ports.binder != nullptr, "a scheduler without a binder");
    publish();
  }

  // Applies one input. An exception is logged and counted, and does not affect other inputs.
  template <typename Apply>
  void apply(const char* what, std::string_view object, const Apply& apply_it) {
    try {
      apply_it();
    } catch (const std::exception& error) {
      metrics.faulted();
      base::log().error("exception while applying an event",
                        {{"event", what}, {"object", object}, {"error", error.what()}});
    }
    publish();
  }

  void handle(const BindAnswer& answer) {
    apply("bind answer", answer.request.pod.name.view(), [&] {
      binding.bindFinished(answer.request, answer.outcome, answer.message);
      binding.sendGangs();
    });
  }
  void handle(const PodReadAnswer& answer) {
    apply("pod read", answer.ref.name.view(), [&] { binding.podRead(answer.ref, answer.pod); });
  }
  void handle(const NominationAnswer& answer) {
    apply("nomination answer", answer.pod.name.view(),
          [&] { evictions.nominationFinished(answer.pod, answer.outcome, answer.message); });
  }
  void handle(const EvictionAnswer& answer) {
    apply("eviction answer", answer.eviction.victim.name.view(),
          [&] { evictions.evictionFinished(answer.eviction, answer.outcome, answer.message); });
  }
  void handle(const ObjectWriteAnswer& answer) {
    apply("answer to a write", answer.write.name.view(), [&] {
      if (answer.write.plugin.view() == GangStatus::kPlugin) return gangs.status().written(answer);
      binding.written(answer);
    });
  }
  void handle(const ExtenderAnswer& answer) {
    apply("answer of extenders", answer.pod.name.view(), [&] { extender_queue.answered(answer); });
  }

  void publish() {
    metrics.sizes(queue.counts(), cache.nodeCount(), cache.podCount(), cache.assumedCount(),
                  binding.outstanding());
  }

  SchedulerOptions options;
  const SchedulerPorts ports;
  ClusterCache cache;
  std::vector<std::unique_ptr<ProfileRunner>> profiles;
  SchedulingMetrics metrics;
  PackingMetrics packing;
  ReservationMetrics reserved;
  SelfCheck self_check;
  NodeOutcomes outcomes;
  BadNodes bad_nodes;
  SchedulingQueue queue;
  Nominator nominator;
  RestartReservations reservations;
  Context context;
  PreemptionState preemption;
  base::Rng rng;
  ClusterView cluster;
  StatusReporter reporter;
  FailureHandler failures;
  BindingCycle binding;
  Evictions evictions;
  DeferredResizes resizes;
  ExtenderQueue extender_queue;
  MoveReservations moves;
  GangCycle gangs;
  EventHandlers event_handlers;
  SchedulingCycle cycle;
};

Scheduler::Scheduler(SchedulerOptions options, SchedulerPorts ports, base::Clock& clock,
                     base::MetricSink& metrics, const std::vector<BindingPluginFactory>& plugins)
    : impl_(std::make_unique<Impl>(std::move(options), ports, clock, metrics, plugins)) {}

Scheduler::~Scheduler() = default;

void Scheduler::handle(const ResourceChange& change) {
  if (const auto* pod = std::get_if<PodChange>(&change); pod != nullptr && isReplacement(*pod)) {
    // The change is split, so that an exception about the old pod cannot lose the new one.
    handle(PodChange{pod->before, nullptr});
    handle(PodChange{nullptr, pod->after});
    return;
  }
  std::visit(
      [this]<typename T>(const ObjectChange<T>& each) {
        if (each.latest() == nullptr) return;
        impl_->apply(watchedResource<T>().plural, each.latest()->meta.name.view(), [&] {
          impl_->event_handlers.onChange(each);
          if constexpr (std::is_same_v<T, kubeapi::Pod>) impl_->resizes.onChange(each);
        });
      },
      change);
}

void Scheduler::handle(const AccessChange& change) {
  std::visit(
      [this]<typename T>(const ResourceAccess<T>& each) {
        impl_->apply("access", watchedResource<T>().plural,
                     [&] { impl_->event_handlers.onAccess(each); });
      },
      change);
}

void Scheduler::handle(const GangInput& input) {
  std::visit(
      [this](const auto& each) {
        impl_->apply("object of gangs", each.latest()->meta.name.view(),
                     [&] { impl_->gangs.onChange(each); });
      },
      input);
}

void Scheduler::handle(const Answer& answer) {
  std::visit([this](const auto& each) { impl_->handle(each); }, answer);
}

void Scheduler::reconfigure(SchedulerOptions options) {
  impl_->apply("configuration", "", [&] {
    options.verify_caches = impl_->options.verify_caches;
    options.seed = impl_->options.seed;
    options.reject_known_failures = impl_->options.reject_known_failures;
    impl_->options = std::move(options);
    Reconfiguration(impl_->context, impl_->event_handlers).run();
    impl_->binding.extendersChanged();
    impl_->extender_queue.startOver();
    impl_->resizes.onReconfiguration();
  });
}

void Scheduler::setFeatures(const kubeapi::SchedulerFeatures& features) {
  if (features == impl_->options.features) return;
  SchedulerOptions options = impl_->options;
  options.features = features;
  reconfigure(std::move(options));
}

const kubeapi::SchedulerFeatures& Scheduler::features() const { return impl_->options.features; }

bool Scheduler::scheduleOne() {
  if (impl_->options.verify_caches) {
    STOWAGE_CHECK(impl_->cache.consistent(), "the cache differs from its pods");
  }
  // Resizes and pending pods take turns, so that neither can starve the other.
  const bool evaluated = impl_->resizes.evaluateOne();
  const bool tried = impl_->cycle.scheduleOne();
  impl_->publish();
  return tried || evaluated;
}

void Scheduler::runTimers() {
  impl_->queue.runTimers();
  impl_->binding.runTimers();
  expireReservations(impl_->context);
  impl_->moves.runTimers();
  impl_->publish();
}

void Scheduler::reportPacking(bool leading) {
  std::vector<Profile> profiles;
  for (const auto& runner : impl_->profiles) {
    if (!runner->retired()) profiles.push_back(runner->profile());
  }
  impl_->packing.show(leading ? packingOf(impl_->cache, priceArgsOf(profiles)) : PackingReport());
  impl_->reserved.show(impl_->nominator, impl_->cache, leading);
  impl_->gangs.reportGauges(leading);
}

void Scheduler::reportBadNodes(bool leading) {
  const auto& profiles = impl_->profiles;
  const auto active = std::find_if(profiles.begin(), profiles.end(),
                                   [](const auto& runner) { return !runner->retired(); });
  impl_->bad_nodes.report(leading, impl_->cache, impl_->context.clock.now(), impl_->ports.events,
                          active == profiles.end() ? "" : (*active)->schedulerName());
}

void Scheduler::checkSome() { impl_->self_check.step(impl_->cache); }

base::SteadyTime Scheduler::nextTimer() const {
  return std::min({impl_->queue.nextTimer(), impl_->binding.nextTimer(),
                   impl_->reservations.nextTimer(), impl_->cycle.nextTimer(),
                   impl_->moves.nextTimer(), impl_->resizes.nextTimer()});
}

const ClusterView& Scheduler::view() { return impl_->cluster; }

ProfileRunner& Scheduler::profileOf(const kubeapi::Pod& pod) {
  const auto& profiles = impl_->profiles;
  if (const auto number = profileNumberOf(profiles, impl_->options, pod)) return *profiles[*number];
  return **std::ranges::find_if(profiles, [](const auto& runner) { return !runner->retired(); });
}

PodInspection Scheduler::inspect(const kubeapi::PodPtr& pod, const InspectOptions& options) {
  return inspectPod(impl_->cluster, profileOf(*pod), *pod, options);
}

StateDump Scheduler::dump(const DumpRequest& request) { return dumpState(impl_->context, request); }
SchedulerState Scheduler::state() { return saveState(impl_->context); }
void Scheduler::restore(const SchedulerMemory& memory) { restoreMemory(impl_->context, memory); }
void Scheduler::replayArrivals() { scheduling::replayArrivals(impl_->context); }

MoveReservations& Scheduler::moves() { return impl_->moves; }
SchedulerMemory Scheduler::avoidedNodes() const { return saveAvoidedNodes(impl_->context); }
void Scheduler::setHotNodes(std::vector<Symbol> nodes) {
  impl_->context.avoided_by_all.hot = std::move(nodes);
}

QueueCounts Scheduler::queueCounts() const { return impl_->queue.counts(); }
std::size_t Scheduler::assumedPods() const { return impl_->cache.assumedCount(); }
std::size_t Scheduler::outstandingBinds() const { return impl_->binding.outstanding(); }
std::size_t Scheduler::nodeCount() const { return impl_->cache.nodeCount(); }
std::size_t Scheduler::podCount() const { return impl_->cache.podCount(); }

}  // namespace stowage::scheduling
