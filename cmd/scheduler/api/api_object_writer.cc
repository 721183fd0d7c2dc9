#include "cmd/scheduler/api/api_object_writer.h"

#include <memory>
#include <nlohmann/json.hpp>
#include <utility>

#include "base/text.h"
#include "kubeapi/decode.h"
#include "kubeapi/kept_annotations.h"
#include "kubeapi/node.h"

namespace stowage::scheduler_cmd {

namespace {

using Json = nlohmann::json;
using scheduling::ObjectWrite;
using scheduling::ObjectWriteAnswer;

constexpr base::Duration kWriteTimeout = std::chrono::seconds(20);

k8sclient::ResourceType resourceOf(const scheduling::ClaimVolume& /*change*/) {
  return {"", "v1", "persistentvolumes"};
}
k8sclient::ResourceType resourceOf(const scheduling::SelectNode& /*change*/) {
  return {"", "v1", "persistentvolumeclaims"};
}

k8sclient::ResourceType resourceOf(const scheduling::SetGroupCondition& /*change*/) {
  return {"scheduling.k8s.io", "v1beta1", "podgroups"};
}
k8sclient::ResourceType resourceOf(const scheduling::SetGroupPhase& /*change*/) {
  return {"scheduling.volcano.sh", "v1beta1", "podgroups"};
}

// Volcano's CRD has no status subresource.
bool writesStatus(const ObjectWrite& write) {
  return std::holds_alternative<scheduling::SetGroupCondition>(write.change);
}

Json patchOf(const scheduling::SetGroupCondition& change) {
  const kubeapi::Condition& condition = change.condition;
  Json patch;
  patch["status"]["conditions"][0] = {
      {"type", condition.type.view()},
      {"status", condition.status.view()},
      {"reason", condition.reason},
      {"message", condition.message},
      {"lastTransitionTime",
       base::formatTime(condition.last_transition_time.value_or(base::WallTime()))},
      {"observedGeneration", condition.observed_generation}};
  return patch;
}
Json patchOf(const scheduling::SetGroupPhase& change) {
  Json patch;
  patch["status"]["phase"] = change.phase.view();
  return patch;
}
Json patchOf(const scheduling::ClaimVolume& change) {
  Json patch;
  patch["spec"]["claimRef"] = {
      {"kind", "PersistentVolumeClaim"},     {"apiVersion", "v1"},
      {"namespace", change.claim.ns.view()}, {"name", change.claim.name.view()},
      {"uid", change.claim.uid.view()},      {"resourceVersion", change.claim_version}};
  if (change.mark_by_controller)
    patch["metadata"]["annotations"][std::string(kubeapi::kBoundByController)] = "yes";
  return patch;
}
Json patchOf(const scheduling::SelectNode& change) {
  Json patch;
  patch["metadata"]["annotations"][std::string(kubeapi::kSelectedNode)] = change.node.view();
  return patch;
}

std::string pathOf(const ObjectWrite& write) {
  const auto type = std::visit([](const auto& change) { return resourceOf(change); }, write.change);
  return k8sclient::resourcePath(type, write.ns.view(), write.name.view(),
                                 writesStatus(write) ? "status" : "");
}

// The decoder of namespaces reads metadata alone, so it serves for any kind.
base::Result<std::string> versionIn(std::string_view body) {
  kubeapi::Decoder<kubeapi::Namespace> decoder;
  auto object = decoder.object(body);
  if (!object) return base::fail(object.error());
  return (*object)->meta.resource_version;
}

class ConditionalPatch final : public k8sclient::ObjectCall {
 public:
  ConditionalPatch(ObjectWrite write, k8sclient::ApiClient& api, const ApiObjectWriter::Done& done)
      : api_(api), done_(done) {
    answer_.write = std::move(write);
    answer_.error = "not sent";
  }

  // Of its own: two pods may write to one object, and each wants its answer.
  [[nodiscard]] base::Symbol object() const override {
    const ObjectWrite& write = answer_.write;
    return write.pod.uid.str() + "/" + write.ns.str() + "/" + write.name.str() + "/" +
           write.resource_version;
  }
  [[nodiscard]] std::string_view callType() const override {
    return answer_.write.plugin.view() == "GangScheduling" ? kPodGroupCall : kVolumeCall;
  }
  [[nodiscard]] int relevance() const override { return k8sclient::kBindRelevance; }

  base::Status execute(const std::stop_token& stop) override {
    k8sclient::CallOptions options;
    options.timeout = kWriteTimeout;
    options.lane = k8sclient::CallOptions::Lane::kFast;
    // A strategic merge keeps the conditions of others.
    const auto type = writesStatus(answer_.write) ? k8sclient::PatchType::kStrategicMerge
                                                  : k8sclient::PatchType::kMerge;
    auto body = api_.patch(pathOf(answer_.write), type, patchBody(answer_.write), options, stop);
    if (!body) {
      base::Status status = body.error().toStatus();
      const std::string& said = body.error().message;
      answer_.error = said.empty() ? status.toString() : said;
      return status;
    }
    auto version = versionIn(*body);
    if (!version) {
      answer_.error = version.error().message();
      return version.error();
    }
    answer_.error.clear();
    answer_.resource_version = std::move(*version);
    return {};
  }

  void finished(k8sclient::CallEnd /*end*/, const base::Status& /*status*/) override {
    done_(answer_);
  }

 private:
  ObjectWriteAnswer answer_;
  k8sclient::ApiClient& api_;
  const ApiObjectWriter::Done& done_;
};

}  // namespace

std::string patchBody(const ObjectWrite& write) {
  Json patch = std::visit([](const auto& change) { return patchOf(change); }, write.change);
  patch["metadata"]["resourceVersion"] = write.resource_version;
  return patch.dump(-1, ' ', false, Json::error_handler_t::replace);
}

bool ApiObjectWriter::write(const ObjectWrite& write) {
  using Submitted = k8sclient::CallDispatcher::Submitted;
  return dispatcher_.submit(std::make_unique<ConditionalPatch>(write, api_, done_)) ==
         Submitted::kQueued;
}

}  // namespace stowage::scheduler_cmd
