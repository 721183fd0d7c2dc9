// WebhookView picks the few objects that decide about one eviction, so that the time for an answer
// does not depend on the size of the cluster. Thread safe. Its arguments outlive it.
#pragma once

#include <string>
#include <vector>

#include "drains/webhook_cluster.h"

namespace stowage::drains {

// Returns the keys of WebhookCluster::podsByKey().
std::vector<std::string> indexKeysOf(const kubeapi::Pod& pod);

class WebhookView {
 public:
  WebhookView(WebhookCluster& cluster, const base::Clock& clock)
      : cluster_(cluster), clock_(clock) {}

  [[nodiscard]] bool isClosed(const base::Symbol& name) const;
  // Returns what reviewEviction() needs.
  [[nodiscard]] snapshot::Snapshot snapshotFor(const kubeapi::PodPtr& pod) const;

 private:
  WebhookCluster& cluster_;
  const base::Clock& clock_;
};

}  // namespace stowage::drains
