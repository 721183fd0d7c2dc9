// SnapshotPages serves the pages that need a copy of the whole cluster's state:
//
//   /debug/snapshot                       the copy, for `kubectl stowage simulate --from`
//   /explain?namespace=NS&pod=NAME        why the pod is pending or on its node, as JSON
//
// /explain is meant for tenants. A user needs permission for the path and permission to get the
// pod, and the response names only nodes and pods that the user may list. The response is computed
// from the copy, on the request's thread. To limit the scheduler's CPU and memory usage, only one
// copy exists at a time. After each response, /explain also returns 429 for three times as long as
// that response took to compute.
//
// The handlers are called on the server's threads. `loop`, `reviewer` and `clock` must outlive this
// object, and this object must outlive the server.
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
