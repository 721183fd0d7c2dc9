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
  std::map<std::string, int> quarantined;  // claims, by the key of their group
  // By group key. It covers only the groups that this replica has reconciled.
  std::map<std::string, statefulgroup::MinAvailableTimes::Seconds> min_available_times;
};

// A group is exported with all its series or none. Above this limit, groups with an alert come
// first, and namespaces take turns so that none can crowd out another.
inline constexpr std::size_t kMaxShownGroups = 2000;
std::vector<serving::SeriesFamily> groupMetrics(const GroupFacts& facts);

}  // namespace stowage::operator_cmd
