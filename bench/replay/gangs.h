// Gangs: the pods of an openb trace in groups, of which all members are placed or none. Pure: the
// same seed gives the same outcome.
#pragma once

#include <cstdint>
#include <vector>

#include "replay/openb.h"
#include "replay/policy.h"
#include "replay/workload.h"

namespace stowage::replay {

struct Gangs {
  Workload workload;                 // without events: its pods arrive in order, and stay
  std::vector<std::uint32_t> sizes;  // each gang has the next so many pods
};

// Each pod of drawOpenb() becomes a gang of 1 to 16 equal pods, until they ask for all GPUs.
Gangs drawGangs(const OpenbTrace& trace, std::uint64_t seed);

struct Admission {
  double allocated = 0;  // per cent of the cluster's GPUs
  double admitted = 0;   // per cent of the gangs
};

// Tries each gang once. The policy places its members one by one, and sees each of them arrive. If
// one fits nowhere, the others leave.
Admission admit(const Gangs& gangs, const PolicyEntry& entry, std::uint64_t seed);

}  // namespace stowage::replay
