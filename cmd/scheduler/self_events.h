// SelfEvents records events about the scheduler itself. They refer to its Lease, even without
// leader election. It never blocks, and may drop events. Thread safe. The recorder must outlive it.
#pragma once

#include <string>

#include "k8sclient/events/event_recorder.h"

namespace stowage::scheduler_cmd {

class SelfEvents {
 public:
  // `controller` and `host` form the events' reportingController and reportingInstance.
  SelfEvents(k8sclient::EventRecorder& recorder, k8sclient::ObjectReference lease,
             std::string controller, const std::string& host);
  // `reason` and `action` are the Event fields of the same names in events.k8s.io/v1.
  void tell(k8sclient::EventType type, const char* reason, const char* action, std::string note);

 private:
  k8sclient::EventRecorder& recorder_;
  const k8sclient::ObjectReference lease_;
  const std::string controller_;
  const std::string instance_;
};

}  // namespace stowage::scheduler_cmd
