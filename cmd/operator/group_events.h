// GroupEvents records the reconciler's reports about groups as Kubernetes Events. It never blocks,
// and may drop events. It is thread safe. The recorder must outlive it.
#pragma once

#include <string>

#include "k8sclient/events/event_recorder.h"
#include "statefulgroup/ports.h"

namespace stowage::operator_cmd {

class GroupEvents final : public statefulgroup::EventSink {
 public:
  GroupEvents(k8sclient::EventRecorder& recorder, const std::string& host);
  void record(const kubeapi::StatefulGroup& group, const statefulgroup::GroupEvent& event) override;

 private:
  k8sclient::EventRecorder& recorder_;
  const std::string instance_;
};

}  // namespace stowage::operator_cmd
