// EvictionReviewer is one replica of the eviction webhook, without HTTP. It applies the rules of
// eviction_holds.h to its caches, and records the attempts. Thread safe. Its arguments outlive it.
#pragma once

#include "drains/attempt_recorder.h"
#include "drains/eviction_holds.h"

namespace stowage::drains {

base::Counter& holdsCounter(base::MetricSink& metrics);

class EvictionReviewer {
 public:
  EvictionReviewer(WebhookCluster& cluster, base::Clock& clock, scheduling::EventSink& events,
                   base::MetricSink& metrics)
      : view_(cluster, clock),
        recorder_(cluster, view_, clock),
        events_(events),
        holds_(holdsCounter(metrics)) {}

  EvictionVerdict review(const kubeapi::PodPtr& pod, const config::SchedulerConfig& config);
  // The owner must run the recorder.
  AttemptRecorder& recorder() { return recorder_; }

 private:
  WebhookView view_;
  AttemptRecorder recorder_;
  scheduling::EventSink& events_;
  base::Counter& holds_;
};

}  // namespace stowage::drains
