// Detects objects that are evidently missing from the input. Missing pods or disruption budgets
// would make nodes look removable, so they prevent an answer. Other gaps only produce a note. Pure
// functions.
#pragma once

#include <string>
#include <vector>

#include "input/read/read_report.h"
#include "snapshot/cluster_objects.h"
#include "snapshot/input_report.h"

namespace stowage::input {

using base::Symbol;

// Returns the gaps in the input, the most serious first.
std::vector<snapshot::MissingInput> missingInput(const snapshot::ClusterObjects& objects,
                                                 const ReadReport& report, Origin origin);

// The kubectl command that saves all kinds that are read.
std::string saveCommand();

// Joins the first three names, as in "a, b, c and 4 more".
std::string firstFewNames(const std::vector<std::string>& names);

}  // namespace stowage::input
