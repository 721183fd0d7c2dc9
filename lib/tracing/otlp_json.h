// OTLP as JSON (opentelemetry-proto, trace/v1 and collector/trace/v1; proto3's JSON mapping with
// identifiers in hex). Pure functions.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/clock.h"
#include "base/rng.h"
#include "base/trace_sink.h"

namespace stowage::tracing {

// The traced program: attributes of the resource, such as service.name.
using Resource = std::vector<std::pair<std::string, std::string>>;

// An ExportTraceServiceRequest. Each trace gets an id of its own from `rng`. Steady times become
// times of day by what both clocks show now.
std::string otlpJson(const Resource& resource, std::span<const base::Trace> traces,
                     base::SteadyTime now, base::WallTime wall_now, base::Rng& rng);

// The spans that a collector rejected in a request that it answered with 200
// (opentelemetry.io/docs/specs/otlp/#partial-success-1).
struct PartialSuccess {
  std::size_t rejected_spans = 0;
  std::string message;  // also a warning about spans that were taken
};
// Parses the body of a response. An empty or unreadable body means that all spans were accepted.
PartialSuccess partialSuccess(std::string_view body);

}  // namespace stowage::tracing
