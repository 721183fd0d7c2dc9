// ApiEventSink implements scheduling::EventSink with an EventRecorder, which must outlive it.
// record() is thread safe and never blocks.
#pragma once

#include <string>

#include "k8sclient/events/event_recorder.h"
#include "scheduling/ports.h"

namespace stowage::scheduler_cmd {

class ApiEventSink final : public scheduling::EventSink {
 public:
  // As in kube-scheduler, an event's reportingInstance is "<schedulerName>-<host>".
  ApiEventSink(k8sclient::EventRecorder& recorder, std::string host)
      : recorder_(recorder), host_(std::move(host)) {}
  void record(const scheduling::PodEvent& event) override;
  void recordNode(const scheduling::NodeEvent& event) override;

 private:
  void record(k8sclient::EventRecord record, const std::string& controller);

  k8sclient::EventRecorder& recorder_;
  const std::string host_;
};

}  // namespace stowage::scheduler_cmd
