// TraceSink: takes a trace of one piece of work, with the time that its parts took, whatever the
// tracing product. Thread safety: implementations take calls from any thread and never
// block. The real one is tracing::OtlpExporter; without one no trace is made.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "base/clock.h"

namespace stowage::base {

struct TraceSpan {
  std::string name;
  SteadyTime began{};
  SteadyTime ended{};
};

struct Trace {
  TraceSpan whole;
  std::vector<TraceSpan> parts;  // The steps of the work, in order.
  std::vector<std::pair<std::string, std::string>> attributes;
  bool failed = false;
  std::string error;  // why, when it failed
};

class TraceSink {
 public:
  virtual ~TraceSink() = default;
  // Whether one more trace is wanted: asked before it is put together.
  virtual bool wants() = 0;
  virtual void record(Trace trace) = 0;
};

}  // namespace stowage::base
