#include "cmd/scheduler/api/api_status_writer.h"

#include <memory>
#include <utility>

#include "base/log.h"
#include "base/text.h"
#include "cmd/scheduler/api/pod_paths.h"

namespace stowage::scheduler_cmd {

namespace {

using scheduling::PodStatusPatch;

constexpr base::Duration kPatchTimeout = std::chrono::seconds(15);
constexpr std::size_t kManyCalls = 64;

class StatusPatchWrite final : public k8sclient::ObjectCall {
 public:
  StatusPatchWrite(PodStatusPatch patch, k8sclient::ApiClient& api)
      : patch_(std::move(patch)), api_(api) {}

  [[nodiscard]] base::Symbol object() const override { return patch_.pod.uid; }
  [[nodiscard]] std::string_view callType() const override { return k8sclient::kStatusPatchCall; }
  [[nodiscard]] int relevance() const override { return k8sclient::kStatusPatchRelevance; }

  base::Status execute(const std::stop_token& stop) override {
    return writePodStatus(api_, patch_, stop);
  }

  // The newer condition wins. A nomination that only the older patch sets is kept.
  void absorb(const k8sclient::ObjectCall& older) override {
    const auto* before = dynamic_cast<const StatusPatchWrite*>(&older);
    if (before != nullptr && !patch_.nominated_node) {
      patch_.nominated_node = before->patch_.nominated_node;
    }
  }

  [[nodiscard]] bool awaited() const override { return false; }

  void finished(k8sclient::CallEnd end, const base::Status& status) override {
    if (end != k8sclient::CallEnd::kExecuted || status.ok()) return;
    // A deleted pod needs no condition. After other errors, the next scheduling attempt writes it
    // again.
    if (status.code() == base::Code::kNotFound) return;
    base::log().warn(
        "could not write a pod's condition",
        {{"pod", patch_.pod.ns.str() + "/" + patch_.pod.name.str()}, {"error", status.toString()}});
  }

 private:
  PodStatusPatch patch_;
  k8sclient::ApiClient& api_;
};

}  // namespace

std::string statusPatchBody(const PodStatusPatch& patch) {
  std::string body = R"({"metadata":{"uid":)";
  base::appendJsonString(body, patch.pod.uid.view());
  body += R"(},"status":{)";
  if (patch.nominated_node) {
    body += R"("nominatedNodeName":)";
    // A merge patch removes a field by setting it to null.
    if (patch.nominated_node->empty()) {
      body += "null";
    } else {
      base::appendJsonString(body, *patch.nominated_node);
    }
    if (!patch.condition_type.empty()) body += ",";
  }
  if (!patch.condition_type.empty()) {
    body += R"("conditions":[{"type":)";
    base::appendJsonString(body, patch.condition_type);
    body += R"(,"status":)";
    base::appendJsonString(body, patch.status);
    body += R"(,"reason":)";
    base::appendJsonString(body, patch.reason);
    body += R"(,"message":)";
    base::appendJsonString(body, patch.message);
    body += R"(,"lastProbeTime":null,"lastTransitionTime":")" +
            base::formatTime(patch.last_transition_time) + "\"";
    if (patch.observed_generation != 0) {
      body += ",\"observedGeneration\":" + std::to_string(patch.observed_generation);
    }
    body += "}]";
  }
  body += "}}";
  return body;
}

base::Status writePodStatus(k8sclient::ApiClient& api, const PodStatusPatch& patch,
                            const std::stop_token& stop) {
  k8sclient::CallOptions options;
  options.timeout = kPatchTimeout;
  options.lane = k8sclient::CallOptions::Lane::kFast;
  options.repeat_refused = true;
  auto answer = api.patch(podPath(patch.pod, "status"), k8sclient::PatchType::kStrategicMerge,
                          statusPatchBody(patch), options, stop);
  if (answer) return {};
  const base::Status status = answer.error().toStatus();
  return answer.error().isUidMismatch() ? base::Status(base::Code::kNotFound, status.message())
                                        : status;
}

ApiStatusWriter::ApiStatusWriter(k8sclient::CallDispatcher& dispatcher, k8sclient::ApiClient& api,
                                 base::MetricSink& metrics)
    : dispatcher_(dispatcher),
      api_(api),
      dropped_(metrics.counter("stowage_status_patches_dropped_total",
                               "Pod status patches dropped because too many were pending.", {})) {}

bool ApiStatusWriter::keepsUp() const { return dispatcher_.pending() < kManyCalls; }

void ApiStatusWriter::patchStatus(const PodStatusPatch& patch) {
  using Submitted = k8sclient::CallDispatcher::Submitted;
  if (dispatcher_.submit(std::make_unique<StatusPatchWrite>(patch, api_)) == Submitted::kFull) {
    dropped_.increment();
  }
}

}  // namespace stowage::scheduler_cmd
