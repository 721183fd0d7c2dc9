#include "cmd/scheduler/watch/gang_watches.h"

#include <algorithm>
#include <utility>

#include "cmd/scheduler/watch/succeeded_members.h"

namespace stowage::scheduler_cmd {
namespace {

constexpr base::Duration kPatienceWithQuotas = std::chrono::seconds(3);

// These informers report no metrics. The main pod informer already reports the metrics for "pods",
// and a denied list is not an error here.
template <typename T>
auto quietInformer(k8sclient::InformerOptions<T> options, k8sclient::ApiClient& api,
                   base::Clock& clock, std::uint64_t seed) {
  return std::make_unique<k8sclient::Informer<T>>(std::move(options), api, clock, seed,
                                                  base::nullMetricSink());
}

}  // namespace

GangWatches::GangWatches(k8sclient::ApiClient& api, base::Clock& clock, std::uint64_t seed,
                         const Push& push) {
  k8sclient::InformerOptions<kubeapi::Pod> pods;
  pods.reflector.type = {"", "v1", "pods"};
  pods.reflector.field_selector = "status.phase=Succeeded";
  pods.filter = [](auto& cache) { return std::make_unique<SucceededMembers>(cache); };
  pods.on_change = [push](const scheduling::PodChange& change, bool) {
    push(scheduling::ResourceChange(change));
  };
  succeeded_ = quietInformer(std::move(pods), api, clock, seed);

  const auto forward = [push](const auto& change, bool) { push(scheduling::GangInput(change)); };
  k8sclient::InformerOptions<kubeapi::WorkloadController> jobs;
  jobs.reflector.type = {"batch", "v1", "jobs"};
  jobs.on_change = forward;
  jobs_ = quietInformer(std::move(jobs), api, clock, seed + 1);

  const auto answered = [this] {
    std::call_once(quotas_answered_, [this] { quotas_answer_.set_value(); });
  };
  k8sclient::InformerOptions<kubeapi::ResourceQuota> quotas;
  quotas.reflector.type = {"", "v1", "resourcequotas"};
  quotas.reflector.on_error = [answered](const std::string&) { answered(); };
  quotas.on_synced = answered;
  quotas.on_change = forward;
  quotas_ = quietInformer(std::move(quotas), api, clock, seed + 2);
}

void GangWatches::onPod(const kubeapi::Pod& pod) {
  if (!scheduling::gangKeyOf(pod)) return;
  std::call_once(succeeded_started_, [this] { succeeded_->start(); });
  if (std::ranges::any_of(pod.meta.owners,
                          [](const auto& owner) { return owner.kind.view() == "Job"; }))
    std::call_once(jobs_started_, [this] { jobs_->start(); });
  onPodGroup();
}

void GangWatches::onPodGroup() {
  std::call_once(quotas_started_, [this] {
    quotas_->start();
    quotas_answer_.get_future().wait_for(kPatienceWithQuotas);
  });
}

void GangWatches::stop() {
  succeeded_->stop();
  jobs_->stop();
  quotas_->stop();
}

}  // namespace stowage::scheduler_cmd
