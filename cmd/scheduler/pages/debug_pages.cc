#include "cmd/scheduler/pages/debug_pages.h"

#include <nlohmann/json.hpp>
#include <string>
#include <utility>

#include "base/parse_number.h"
#include "cmd/scheduler/pages/ask_loop.h"

namespace stowage::scheduler_cmd {
namespace {

using Json = nlohmann::json;
using scheduling::DumpRequest;
using scheduling::StateDump;

// An answer of this many entries is a few megabytes.
constexpr std::size_t kMaxEntries = 10'000;

std::string text(const Json& json) {
  // Replace invalid UTF-8, so that one malformed object cannot make the whole page fail.
  return json.dump(1, ' ', false, Json::error_handler_t::replace) + "\n";
}

Json nameOf(const kubeapi::Pod& pod) {
  return {{"namespace", pod.meta.ns.view()},
          {"name", pod.meta.name.view()},
          {"uid", pod.meta.uid.view()}};
}

base::Status readNumber(const std::string& value, std::size_t& out) {
  const auto number = base::parseNumber<std::size_t>(value);
  if (!number || *number == 0 || *number > kMaxEntries)
    return {base::Code::kInvalidArgument,
            "limit must be a number from 1 to " + std::to_string(kMaxEntries)};
  out = *number;
  return {};
}

base::Status readParameter(const std::string& key, const std::string& value, DumpRequest& out) {
  const bool queue = out.what == DumpRequest::What::kQueue;
  if (key == "limit") return readNumber(value, out.limit);
  if (queue && key == "namespace") {
    out.ns = value;
  } else if (key == (queue ? "pod" : "node")) {
    out.name = value;
  } else if (!queue && key == "verify" && (value == "true" || value == "false")) {
    out.verify = value == "true";
  } else {
    return {base::Code::kInvalidArgument,
            std::string("the parameters are ") +
                (queue ? "namespace, pod" : "node, verify (true or false)") + " and limit; not " +
                key + "=" + value};
  }
  return {};
}

serving::HttpHandler page(DumpRequest::What what, std::string (*json)(const StateDump&),
                          scheduling::SchedulingLoop& loop, base::Duration patience) {
  return [what, json, &loop, patience](const serving::HttpCall& call) -> serving::HttpReply {
    auto request = dumpRequest(what, call);
    if (!request) return plainReply(400, request.error().message());
    const auto dump = askLoop(loop, patience, [asked = *request](scheduling::Scheduler& scheduler) {
      return scheduler.dump(asked);
    });
    if (!dump) return loopIsBusy();
    return {200, "application/json", json(*dump)};
  };
}

}  // namespace

serving::HttpHandler queuePage(scheduling::SchedulingLoop& loop, base::Duration patience) {
  return page(DumpRequest::What::kQueue, queueJson, loop, patience);
}

serving::HttpHandler cachePage(scheduling::SchedulingLoop& loop, base::Duration patience) {
  return page(DumpRequest::What::kNodes, cacheJson, loop, patience);
}

base::Result<DumpRequest> dumpRequest(DumpRequest::What what, const serving::HttpCall& call) {
  DumpRequest request;
  request.what = what;
  for (const auto& [key, value] : call.query) {
    if (base::Status read = readParameter(key, value, request); !read.ok()) return base::fail(read);
  }
  return request;
}

std::string queueJson(const StateDump& dump) {
  Json pods = Json::array();
  for (const scheduling::WaitingPod& waiting : dump.waiting_pods) {
    Json pod = nameOf(*waiting.pod);
    pod["schedulerName"] = waiting.profile;
    pod["priority"] = waiting.pod->spec.priority;
    pod["queue"] = scheduling::nameOf(waiting.place);
    pod["attempts"] = waiting.attempts;
    pod["waitedSeconds"] = base::inSeconds(waiting.waited);
    if (waiting.backoff_left.count() > 0)
      pod["backoffSeconds"] = base::inSeconds(waiting.backoff_left);
    if (!waiting.unschedulable_plugins.empty()) pod["rejectedBy"] = waiting.unschedulable_plugins;
    if (!waiting.promised.empty()) pod["nominatedNode"] = waiting.promised.view();
    pods.push_back(std::move(pod));
  }
  return text({{"counts",
                {{"active", dump.queue.active},
                 {"backoff", dump.queue.backoff},
                 {"unschedulable", dump.queue.unschedulable},
                 {"gated", dump.queue.gated},
                 {"all", dump.waiting}}},
               {"pods", std::move(pods)}});
}

std::string cacheJson(const StateDump& dump) {
  Json nodes = Json::array();
  for (const scheduling::DumpedNode& shown : dump.shown_nodes) {
    Json node = {{"name", shown.name.view()}, {"podCount", shown.pod_count}};
    for (const auto& resource : shown.resources) {
      node["resources"][std::string(resource.name.view())] = {{"allocatable", resource.allocatable},
                                                              {"requested", resource.requested}};
    }
    for (const auto& held : shown.pods) {
      Json pod = nameOf(*held.pod);
      if (held.assumed) pod["assumed"] = true;
      node["pods"].push_back(std::move(pod));
    }
    for (const auto& promised : shown.promised) node["nominated"].push_back(nameOf(*promised));
    for (const auto& failure : shown.failures) {
      node["avoidedBy"].push_back({{"controller", failure.workload},
                                   {"failures", failure.failures},
                                   {"secondsAgo", base::inSeconds(failure.age)},
                                   {"runsElsewhere", failure.witness}});
    }
    nodes.push_back(std::move(node));
  }
  Json all = {{"counts", {{"nodes", dump.nodes}, {"pods", dump.pods}, {"assumed", dump.assumed}}},
              {"nodes", std::move(nodes)}};
  if (dump.consistent) all["consistent"] = *dump.consistent;
  return text(all);
}

}  // namespace stowage::scheduler_cmd
