// The debug pages show the scheduler's state as JSON to clients that are authorized for their
// paths:
//
//   /debug/queue?namespace=NS&pod=NAME&limit=N      waiting pods, and what they wait for
//   /debug/cache?node=NAME&limit=N&verify=true      nodes, allocatable and requested resources
//
// The handlers run on serving threads. They read the state on the scheduling thread, between two
// decisions. The loop must outlive the server.
#pragma once

#include "base/clock.h"
#include "base/status.h"
#include "scheduling/loop.h"
#include "scheduling/report/state_dump.h"
#include "serving/http_exchange.h"

namespace stowage::scheduler_cmd {

// The answer is 503 if the scheduling thread does not respond within `patience`.
serving::HttpHandler queuePage(scheduling::SchedulingLoop& loop, base::Duration patience);
serving::HttpHandler cachePage(scheduling::SchedulingLoop& loop, base::Duration patience);

// Parses the query parameters. An error names the invalid one.
base::Result<scheduling::DumpRequest> dumpRequest(scheduling::DumpRequest::What what,
                                                  const serving::HttpCall& call);
// These format the state as JSON.
std::string queueJson(const scheduling::StateDump& dump);
std::string cacheJson(const scheduling::StateDump& dump);

}  // namespace stowage::scheduler_cmd
