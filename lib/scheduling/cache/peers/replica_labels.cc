#include "scheduling/cache/peers/replica_labels.h"

#include <algorithm>
#include <array>

namespace stowage::scheduling {

using base::Symbol;

bool isReplicaLabel(const Symbol& key) {
  static const std::array keys = {Symbol("statefulset.kubernetes.io/pod-name"),
                                  Symbol("apps.kubernetes.io/pod-index"),
                                  Symbol("batch.kubernetes.io/job-completion-index")};
  return std::find(keys.begin(), keys.end(), key) != keys.end();
}

bool hasReplicaLabel(const kubeapi::Labels& labels) {
  return std::any_of(labels.begin(), labels.end(),
                     [](const auto& label) { return isReplicaLabel(label.first); });
}

bool namesReplicas(const std::optional<kubeapi::LabelSelector>& selector) {
  return selector &&
         std::any_of(selector->requirements.begin(), selector->requirements.end(),
                     [](const auto& requirement) { return isReplicaLabel(requirement.key); });
}

bool namesReplicas(const std::vector<kubeapi::PodAffinityTerm>& terms) {
  return std::any_of(terms.begin(), terms.end(),
                     [](const auto& term) { return namesReplicas(term.label_selector); });
}

}  // namespace stowage::scheduling
