#include "cmd/scheduler/api/api_evictor.h"

#include <memory>
#include <utility>

#include "base/text.h"
#include "cmd/scheduler/api/api_status_writer.h"
#include "cmd/scheduler/api/pod_paths.h"
#include "kubeapi/decode.h"

namespace stowage::scheduler_cmd {

namespace {

using k8sclient::ApiError;
using scheduling::Eviction;
using scheduling::PodRef;
using scheduling::PodStatusPatch;
using scheduling::WriteOutcome;

constexpr base::Duration kCallTimeout = std::chrono::seconds(15);
constexpr int kMarkTries = 3;

k8sclient::CallOptions callOptions() {
  k8sclient::CallOptions options;
  options.timeout = kCallTimeout;
  options.lane = k8sclient::CallOptions::Lane::kFast;
  return options;
}

// Whether the pod still exists, is terminating or is gone.
enum class Presence { kThere, kLeaving, kGone };
std::optional<Presence> lookAt(k8sclient::ApiClient& api, const PodRef& pod,
                               const std::stop_token& stop) {
  auto body = api.get(podPath(pod), callOptions(), stop);
  if (!body) {
    if (body.error().code == base::Code::kNotFound) return Presence::kGone;
    return std::nullopt;
  }
  kubeapi::Decoder<kubeapi::Pod> decoder;
  auto found = decoder.object(*body);
  if (!found) return std::nullopt;
  if (!((*found)->meta.uid == pod.uid)) return Presence::kGone;
  return (*found)->meta.deletion_time ? Presence::kLeaving : Presence::kThere;
}

class NominationWrite final : public k8sclient::ObjectCall {
 public:
  NominationWrite(PodStatusPatch patch, k8sclient::ApiClient& api,
                  const ApiEvictor::Nominated& done)
      : patch_(std::move(patch)), api_(api), done_(done) {}

  [[nodiscard]] base::Symbol object() const override { return patch_.pod.uid; }
  [[nodiscard]] std::string_view callType() const override { return k8sclient::kStatusPatchCall; }
  [[nodiscard]] int relevance() const override { return k8sclient::kStatusPatchRelevance; }

  base::Status execute(const std::stop_token& stop) override {
    base::Status written = writePodStatus(api_, patch_, stop);
    if (written.ok()) {
      outcome_ = WriteOutcome::kDone;
    } else if (written.code() == base::Code::kNotFound) {
      outcome_ = WriteOutcome::kGone;
    }
    return written;
  }

  void finished(k8sclient::CallEnd /*end*/, const base::Status& status) override {
    done_(patch_.pod, outcome_, status.message());
  }

 private:
  const PodStatusPatch patch_;
  k8sclient::ApiClient& api_;
  const ApiEvictor::Nominated& done_;
  WriteOutcome outcome_ = WriteOutcome::kFailed;
};

class EvictionWrite final : public k8sclient::ObjectCall {
 public:
  EvictionWrite(Eviction eviction, k8sclient::ApiClient& api, const ApiEvictor::Evicted& done)
      : eviction_(std::move(eviction)), api_(api), done_(done) {}

  // The key includes the preemptor, so that the dispatcher keeps the calls separate if two
  // preemptors evict the same victim. Each preemptor needs its own result.
  [[nodiscard]] base::Symbol object() const override {
    return eviction_.preemptor.uid.str() + "/" + eviction_.victim.uid.str();
  }
  [[nodiscard]] std::string_view callType() const override { return k8sclient::kEvictionCall; }
  [[nodiscard]] int relevance() const override { return k8sclient::kEvictionRelevance; }

  base::Status execute(const std::stop_token& stop) override {
    outcome_ = WriteOutcome::kDone;
    if (eviction_.mark) {
      if (base::Status marked = mark(stop); !marked.ok()) return marked;
      if (outcome_ == WriteOutcome::kGone) return {};
    }
    return remove(stop);
  }

  void finished(k8sclient::CallEnd end, const base::Status& status) override {
    if (end != k8sclient::CallEnd::kExecuted) outcome_ = WriteOutcome::kFailed;
    done_(eviction_, outcome_, status.message());
  }

 private:
  // Sets the victim's DisruptionTarget condition. Sets outcome_ to kGone if the pod no longer
  // exists.
  base::Status mark(const std::stop_token& stop) {
    for (int tries = 1;; ++tries) {
      base::Status written = writePodStatus(api_, *eviction_.mark, stop);
      if (written.ok()) return {};
      if (written.code() == base::Code::kNotFound) {
        outcome_ = WriteOutcome::kGone;
        return {};
      }
      // A conflict means that other clients keep updating the pod, so try again.
      if (written.code() == base::Code::kConflict && tries < kMarkTries) continue;
      outcome_ = WriteOutcome::kFailed;
      return written;
    }
  }

  base::Status remove(const std::stop_token& stop) {
    auto answer =
        api_.remove(podPath(eviction_.victim), deletionBody(eviction_.victim), callOptions(), stop);
    if (answer) return {};
    const ApiError& error = answer.error();
    if (error.code == base::Code::kNotFound) {
      outcome_ = WriteOutcome::kGone;
      return {};
    }
    // Read the pod if the response does not show whether it still exists. That is the case if there
    // was no response, and after a 409, which can mean a new pod with the same name or an unrelated
    // conflict.
    if (error.code == base::Code::kConflict || error.outcome_unknown) {
      const auto presence = lookAt(api_, eviction_.victim, stop);
      if (presence == Presence::kGone) outcome_ = WriteOutcome::kGone;
      if (presence && *presence != Presence::kThere) return {};
    }
    outcome_ = WriteOutcome::kFailed;
    return error.toStatus();
  }

  const Eviction eviction_;
  k8sclient::ApiClient& api_;
  const ApiEvictor::Evicted& done_;
  WriteOutcome outcome_ = WriteOutcome::kFailed;
};

}  // namespace

std::string deletionBody(const PodRef& pod) {
  std::string body = R"({"apiVersion":"v1","kind":"DeleteOptions","preconditions":{"uid":)";
  base::appendJsonString(body, pod.uid.view());
  body += "}}";
  return body;
}

bool ApiEvictor::nominate(const PodStatusPatch& patch) {
  using Submitted = k8sclient::CallDispatcher::Submitted;
  return dispatcher_.submit(std::make_unique<NominationWrite>(patch, api_, nominated_)) ==
         Submitted::kQueued;
}

bool ApiEvictor::evict(const Eviction& eviction) {
  using Submitted = k8sclient::CallDispatcher::Submitted;
  return dispatcher_.submit(std::make_unique<EvictionWrite>(eviction, api_, evicted_)) ==
         Submitted::kQueued;
}

}  // namespace stowage::scheduler_cmd
