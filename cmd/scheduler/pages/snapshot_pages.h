// SnapshotPages: the pages that work on a copy of the whole cluster.
//
//   /debug/snapshot                       the copy, for `kubectl stowage simulate --from`
//   /explain?namespace=NS&pod=NAME        why the pod is pending or on its node, as JSON
//
// /explain is meant for tenants. They need permission for the path and for getting the pod, and the
// answer names only nodes and pods that they may list. It is computed from the copy, on the
// request's thread. To protect the scheduler's CPU and memory, only one copy exists at a time, and
// after each answer /explain returns 429 for three times as long as that answer took.
//
// Thread safety: handlers are called on serving threads. Ownership: loop, reviewer and clock
// outlive the pages, and the pages outlive their server.
#pragma once

#include <functional>
#include <optional>
#include <stop_token>
#include <string>

#include "base/clock.h"
#include "base/mutex.h"
#include "config/feature_gates.h"
#include "explain/redaction.h"
#include "scheduling/loop.h"
#include "serving/access_review.h"
#include "serving/http_exchange.h"
#include "snapshot/snapshot.h"

namespace stowage::scheduler_cmd {

class SnapshotPages {
 public:
  struct Sources {
    // Returns the current contents of the informers. It may be called from any thread.
    std::function<snapshot::ClusterObjects()> objects;
    config::FeatureGates gates;
    base::Duration patience;  // How long to wait for the scheduling thread.
    std::stop_token stop;     // Cancels running access reviews.
  };
  SnapshotPages(Sources sources, scheduling::SchedulingLoop& loop,
                serving::ApiAccessReviewer& reviewer, base::Clock& clock)
      : sources_(std::move(sources)), loop_(loop), reviewer_(reviewer), clock_(clock) {}

  serving::HttpReply snapshotPage(const serving::HttpCall& call);
  serving::HttpReply explainPage(const serving::HttpCall& call);

 private:
  struct Question {
    std::string ns;
    std::string pod;
    bool as_kube = false;
  };
  static base::Result<Question> questionOf(const serving::HttpCall& call);
  // Fails with kForbidden if the user may not get the pod.
  base::Result<explain::Viewer> viewerOf(const serving::HttpCall& call, const Question& question);
  serving::HttpReply answer(const Question& question, const explain::Viewer& viewer)
      REQUIRES(copying_);
  // Returns nullopt if the scheduling thread does not respond. For `replay`, see
  // Scheduler::replayArrivals().
  std::optional<snapshot::Snapshot> takeSnapshot(bool replay) REQUIRES(copying_);

  const Sources sources_;
  scheduling::SchedulingLoop& loop_;
  serving::ApiAccessReviewer& reviewer_;
  base::Clock& clock_;
  base::Mutex copying_;
  base::SteadyTime rests_until_ GUARDED_BY(copying_) = {};
};

}  // namespace stowage::scheduler_cmd
