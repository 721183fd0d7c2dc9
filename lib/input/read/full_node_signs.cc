#include "input/read/full_node_signs.h"

#include <string>
#include <string_view>
#include <utility>

#include "input/read/object_kinds.h"

namespace stowage::input {
namespace {

// Source: kubernetes pkg/kubelet/images/helpers.go.
constexpr std::string_view kThrottledPull = "pull QPS exceeded";

bool mentionsThrottledPull(std::string_view json) {
  return json.find(kThrottledPull) != std::string_view::npos;
}

// maxSurge is a number or a percentage, and 0 by default.
bool startsNewPodsFirst(std::string_view daemon_set) {
  const std::string_view strategy = jsonMember(jsonMember(daemon_set, "spec"), "updateStrategy");
  return textMember(strategy, "type") != "OnDelete" &&
         jsonMember(jsonMember(strategy, "rollingUpdate"), "maxSurge").find_first_of("123456789") !=
             std::string_view::npos;
}

std::string reportingNode(std::string_view event) {
  for (const char* source : {"source", "deprecatedSource"}) {
    if (std::string host = textMember(jsonMember(event, source), "host"); !host.empty())
      return host;
  }
  return textMember(event, "reportingInstance");
}

}  // namespace

void noteFullNodeSigns(const ObjectText& object, snapshot::FullNodeSigns& signs) {
  if (object.kind == "DaemonSet" && startsNewPodsFirst(object.json)) {
    const std::string_view meta = jsonMember(object.json, "metadata");
    const std::string ns = textMember(meta, "namespace");
    signs.surging_daemon_sets.emplace(ns.empty() ? "default" : ns, textMember(meta, "name"));
  }
  if (!mentionsThrottledPull(object.json)) return;
  std::string node;
  if (object.kind == "Event") {
    node = reportingNode(object.json);
  } else if (object.kind == "Pod" && mentionsThrottledPull(jsonMember(object.json, "status"))) {
    node = textMember(jsonMember(object.json, "spec"), "nodeName");
  }
  if (!node.empty()) signs.throttling_nodes.insert(std::move(node));
}

}  // namespace stowage::input
