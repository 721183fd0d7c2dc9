#include "cmd/scheduler/pages/snapshot_pages.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <mutex>
#include <utility>
#include <vector>

#include "cmd/scheduler/pages/ask_loop.h"
#include "explain/explain.h"
#include "explain/explanation_json.h"
#include "input/scheduler_snapshot.h"

namespace stowage::scheduler_cmd {
namespace {

constexpr int kRestPerWork = 3;
constexpr std::size_t kLongestObjectName = 253;

serving::HttpReply tryLater(int status, const std::string& why) {
  serving::HttpReply reply = plainReply(status, why);
  reply.headers.emplace("Retry-After", "1");
  return reply;
}

serving::HttpReply tooManyQuestions() {
  return tryLater(429, "the scheduler answers one question at a time; try again");
}

serving::HttpReply notSynced() {
  return tryLater(503, "the scheduler has not read the cluster yet; try again");
}

// Returns the feature gates that differ from the defaults of the version.
std::string changedGates(const config::FeatureGates& gates, int minor) {
  const config::FeatureGates defaults;
  std::vector<std::string> changed;
  for (const config::FeatureGate& gate : config::knownFeatureGates()) {
    const bool on = gates.enabled(gate, minor);
    if (on != defaults.enabled(gate, minor)) changed.push_back(fmt::format("{}={}", gate.name, on));
  }
  return fmt::format("{}", fmt::join(changed, ","));
}

}  // namespace

std::optional<snapshot::Snapshot> SnapshotPages::takeSnapshot(bool replay) {
  auto state = askLoop(loop_, sources_.patience, [replay](scheduling::Scheduler& scheduler) {
    if (replay) scheduler.replayArrivals();
    return scheduler.state();
  });
  if (!state) return std::nullopt;
  // Read the informers after the scheduler's state. In the opposite order, a pod that is deleted
  // between the two reads would reappear from the older informer data.
  snapshot::Snapshot snapshot = input::snapshotOf(std::move(*state), sources_.objects());
  snapshot.taken = clock_.wallNow();
  snapshot.input.source = "the scheduler";
  snapshot.feature_gates = changedGates(sources_.gates, snapshot.features.minor);
  return snapshot;
}

serving::HttpReply SnapshotPages::snapshotPage(const serving::HttpCall& call) {
  if (!call.query.empty()) return plainReply(400, "this page has no parameters");
  if (!loop_.synced()) return notSynced();
  if (!copying_.try_lock()) return tooManyQuestions();
  const base::MutexLock lock(copying_, std::adopt_lock);
  const auto snapshot = takeSnapshot(true);
  if (!snapshot) return loopIsBusy();
  return {200, "application/json", input::snapshotJson(*snapshot)};
}

base::Result<SnapshotPages::Question> SnapshotPages::questionOf(const serving::HttpCall& call) {
  const auto wrong = [] {
    return base::fail(base::invalid(
        "the parameters are namespace, pod and, for kube-scheduler's rules, scheduler=kube"));
  };
  Question question;
  for (const auto& [key, value] : call.query) {
    if (value.size() > kLongestObjectName) return wrong();
    if (key == "namespace") {
      question.ns = value;
    } else if (key == "pod") {
      question.pod = value;
    } else if (key == "scheduler" && value == "kube") {
      question.as_kube = true;
    } else {
      return wrong();
    }
  }
  if (question.ns.empty() || question.pod.empty()) return wrong();
  return question;
}

base::Result<explain::Viewer> SnapshotPages::viewerOf(const serving::HttpCall& call,
                                                      const Question& question) {
  const auto who =
      reviewer_.authenticate(std::string(serving::bearerToken(call.authorization)), sources_.stop);
  if (!who) return base::fail(base::Code::kUnavailable, who.error().message());
  if (!*who) return base::fail(base::Code::kForbidden, "the token is not valid");
  const auto may_get =
      reviewer_.authorizeResource(**who, {"get", "pods", question.ns, question.pod}, sources_.stop);
  if (!may_get) return base::fail(base::Code::kUnavailable, may_get.error().message());
  if (!*may_get)
    return base::fail(base::Code::kForbidden,
                      fmt::format("user {} may not get this pod", (*who)->user));
  // If the access review fails, the objects stay hidden.
  const auto mayList = [&](const char* resource, const std::string& ns) {
    return reviewer_.authorizeResource(**who, {"list", resource, ns}, sources_.stop)
        .value_or(false);
  };
  explain::Viewer viewer;
  viewer.nodes = mayList("nodes", "");
  viewer.pods_of_namespace = mayList("pods", question.ns);
  viewer.all_pods = viewer.pods_of_namespace && mayList("pods", "");
  return viewer;
}

serving::HttpReply SnapshotPages::answer(const Question& question, const explain::Viewer& viewer) {
  const auto snapshot = takeSnapshot(false);
  if (!snapshot) return loopIsBusy();
  const kubeapi::PodPtr pod = snapshot->objects.find<kubeapi::Pod>(question.ns, question.pod);
  if (pod == nullptr)
    return plainReply(404, "the scheduler knows no such pod; it forgets pods that have finished");
  explain::Explanation found = explain::explain(*snapshot, pod, question.as_kube);
  return {200, "application/json",
          explain::explanationJson(
              explain::redacted(std::move(found), *pod, snapshot->objects, viewer))};
}

serving::HttpReply SnapshotPages::explainPage(const serving::HttpCall& call) {
  const auto question = questionOf(call);
  if (!question) return plainReply(400, question.error().message());
  if (!loop_.synced()) return notSynced();
  // Take the lock before the access reviews, which could otherwise occupy all serving threads.
  if (!copying_.try_lock()) return tooManyQuestions();
  const base::MutexLock lock(copying_, std::adopt_lock);
  if (clock_.now() < rests_until_) return tooManyQuestions();
  const auto viewer = viewerOf(call, *question);
  if (!viewer) {
    if (viewer.error().code() == base::Code::kForbidden)
      return plainReply(403, viewer.error().message());
    return tryLater(503, "access cannot be reviewed now");
  }
  const base::SteadyTime began = clock_.now();
  serving::HttpReply reply = answer(*question, *viewer);
  const base::SteadyTime ended = clock_.now();
  rests_until_ = ended + kRestPerWork * (ended - began);
  return reply;
}

}  // namespace stowage::scheduler_cmd
