// Fakes of the interfaces through which the scheduler calls other components (its ports). They
// record the calls that they receive. Not thread safe.
#pragma once

#include <functional>
#include <stdexcept>
#include <string>
#include <vector>

#include "base/trace_sink.h"
#include "scheduling/extenders/extender_port.h"
#include "scheduling/ports.h"

namespace stowage::testing {

class FakeBinder final : public scheduling::Binder {
 public:
  bool bind(const scheduling::BindRequest& request) override {
    if (fault && fault(request)) throw std::runtime_error("binder broke");
    if (full) return false;
    requests.push_back(request);
    return true;
  }

  bool cancel(const scheduling::PodRef& pod) override {
    if (!unsent) return false;
    taken_back.push_back(pod);
    return true;
  }

  std::vector<scheduling::BindRequest> requests;  // The accepted requests, in order.
  bool unsent = false;  // If set, requests count as not yet sent, so cancel() succeeds.
  std::vector<scheduling::PodRef> taken_back;
  bool full = false;
  // If this returns true, bind() throws.
  std::function<bool(const scheduling::BindRequest&)> fault;
};

class RecordingStatusWriter final : public scheduling::PodStatusWriter {
 public:
  void patchStatus(const scheduling::PodStatusPatch& patch) override { patches.push_back(patch); }
  [[nodiscard]] bool keepsUp() const override { return !behind; }
  bool behind = false;
  std::vector<scheduling::PodStatusPatch> patches;
};

class RecordingEventSink final : public scheduling::EventSink {
 public:
  void record(const scheduling::PodEvent& event) override { events.push_back(event); }
  void recordNode(const scheduling::NodeEvent& event) override { node_events.push_back(event); }
  std::vector<scheduling::PodEvent> events;
  std::vector<scheduling::NodeEvent> node_events;
};

class FakePodReader final : public scheduling::PodReader {
 public:
  bool refetch(const scheduling::PodRef& pod) override {
    if (full) return false;
    asked.push_back(pod);
    return true;
  }
  std::vector<scheduling::PodRef> asked;
  bool full = false;
};

// Records nominations and evictions. The test delivers their results to the scheduler.
class FakeEvictor final : public scheduling::Evictor {
 public:
  bool nominate(const scheduling::PodStatusPatch& patch) override {
    if (full) return false;
    nominations.push_back(patch);
    return true;
  }
  bool evict(const scheduling::Eviction& eviction) override {
    if (full) return false;
    evictions.push_back(eviction);
    return true;
  }
  std::vector<scheduling::PodStatusPatch> nominations;
  std::vector<scheduling::Eviction> evictions;
  bool full = false;
};

class FakeObjectWriter final : public scheduling::ObjectWriter {
 public:
  bool write(const scheduling::ObjectWrite& write) override {
    if (full) return false;
    writes.push_back(write);
    return true;
  }
  std::vector<scheduling::ObjectWrite> writes;  // The accepted writes, in order.
  bool full = false;
};

// Records calls to extenders. The test delivers their responses to the scheduler.
class FakeExtenders final : public scheduling::ExtenderCaller {
 public:
  bool ask(const scheduling::ExtenderQuestion& question) override {
    if (full) return false;
    questions.push_back(question);
    return true;
  }
  std::vector<scheduling::ExtenderQuestion> questions;  // The accepted calls, in order.
  bool full = false;
};

// Keeps every trace.
class RecordingTraceSink final : public base::TraceSink {
 public:
  bool wants() override { return wanted; }
  void record(base::Trace trace) override { traces.push_back(std::move(trace)); }
  bool wanted = true;
  std::vector<base::Trace> traces;
};

}  // namespace stowage::testing
