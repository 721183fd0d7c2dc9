// What packing_quality says about one policy and one workload of the openb traces, and the file
// that OUT names: an array with one entry for each of them. Plain values.
#pragma once

#include <string>
#include <vector>

#include "replay/measures.h"

namespace stowage::packing_quality {

struct Entry {
  std::string workload;
  std::string policy;
  replay::Filling mean;  // over the seeds
  double decisions_per_second = 0;
};

// [{"workload": "cpu250", "policy": "Packing/Pack", "allocated": {"90": 0, ...},
//   "nodesInUse": {"25": 0, ...}, "costInUse": {"25": 0, ...}, "decisionsPerSecond": 0}, ...]
std::string toJson(const std::vector<Entry>& entries);

// Prints to standard output.
void printHeader();
void print(const Entry& entry);

}  // namespace stowage::packing_quality
