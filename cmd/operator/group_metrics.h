// The metrics of StatefulGroups are computed from their statuses at each scrape, so a deleted group
// leaves no series behind. A group has at most 22 series. These functions are pure.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "kubeapi/stowage/stateful_group.h"
#include "serving/metrics_registry.h"
#include "statefulgroup/reconcile/min_available_times.h"

namespace stowage::operator_cmd {

const std::vector<base::MetricFamily>& groupMetricFamilies();

struct GroupFacts {
  std::vector<kubeapi::StatefulGroupPtr> groups;
  std::map<std::string, int> quarantined;  // The number of quarantined claims, by group key.
  // The time that shards spent at or below their minimum of available members, by group key. It
  // covers only the groups that this operator replica has reconciled.
  std::map<std::string, statefulgroup::MinAvailableTimes::Seconds> min_available_times;
};

// The maximum number of groups whose series are exported. A group is never exported partly. Above
// the limit, groups with an alert have priority, and groups are picked round-robin by namespace so
// that one namespace cannot crowd out the others.
inline constexpr std::size_t kMaxShownGroups = 2000;
std::vector<serving::SeriesFamily> groupMetrics(const GroupFacts& facts);

}  // namespace stowage::operator_cmd
