// GangWatches runs the informers that only gangs need. Each starts on demand, because finished pods
// and Jobs can outnumber all other objects. If the scheduler may not list Jobs or ResourceQuotas,
// it works without them. Thread safe. The constructor's arguments must outlive it.
#pragma once

#include <functional>
#include <future>
#include <memory>
#include <mutex>

#include "k8sclient/informer/informer.h"
#include "scheduling/scheduler_input.h"

namespace stowage::scheduler_cmd {

class GangWatches {
 public:
  using Push = std::function<void(scheduling::SchedulerInput)>;

  GangWatches(k8sclient::ApiClient& api, base::Clock& clock, std::uint64_t seed, const Push& push);

  // Call these before passing a pod or a PodGroup to the scheduler. The first call for a gang waits
  // briefly for the list of ResourceQuotas, because the first gangs could otherwise exceed their
  // quota.
  void onPod(const kubeapi::Pod& pod);
  void onPodGroup();
  // Call this after the last call to onPod() or onPodGroup().
  void stop();

  [[nodiscard]] const k8sclient::ObjectCache<kubeapi::Pod>& succeeded() const {
    return succeeded_->cache();
  }

 private:
  std::once_flag succeeded_started_, jobs_started_, quotas_started_, quotas_answered_;
  std::promise<void> quotas_answer_;
  std::unique_ptr<k8sclient::Informer<kubeapi::Pod>> succeeded_;
  std::unique_ptr<k8sclient::AnyInformer> jobs_;
  std::unique_ptr<k8sclient::AnyInformer> quotas_;
};

}  // namespace stowage::scheduler_cmd
