// ReadReport collects the counts and problems found while reading a cluster. missingInput() uses it
// to decide what the input lacks. Value type.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "input/read/input_files.h"
#include "snapshot/input_report.h"

namespace stowage::input {

// Where the objects came from. Only files can be incomplete without an error that shows it.
enum class Origin : std::uint8_t { kFiles, kApiServer, kScheduler };

// Resources that the API server refused to list.
struct Refusals {
  std::string own_namespace;
  std::vector<std::string> everywhere = {};
  std::vector<std::string> elsewhere = {};  // refused only outside `own_namespace`
  // Forbidden resources that matter only if a pod uses them, keyed by "plural.group". The value is
  // true if the resource could still be listed in `own_namespace`.
  std::map<std::string, bool> if_used = {};
};

struct ReadReport {
  std::size_t objects = 0;                     // objects that were decoded and stored
  std::map<std::string, std::size_t> ignored;  // counts of unused objects, by kind

  std::size_t bad = 0;                // objects that cannot be decoded
  std::vector<std::string> problems;  // file, line, name and reason for the first few
  std::set<std::string> nodes_of_bad_pods;
  // The first decoding error that could affect any node, because it concerns a disruption budget or
  // a pod whose node is unknown.
  std::string grave_problem;

  std::map<std::string, std::string> misspelt;  // maps a misspelt kind to the inferred one
  std::size_t without_kind = 0;                 // named objects that were left out
  std::string first_without_kind;               // file and line

  // The errors of files that were not read to the end. Broken files seem to hold pods, nodes or
  // disruption budgets. Foreign files are all the others.
  std::vector<std::string> broken_files;
  std::vector<std::string> foreign_files;
  std::vector<ListRead> lists;
  bool insights_archive = false;
  bool must_gather = false;

  // By namespace and "kind/name": the ready pods that a controller or a budget counts.
  std::map<std::string, std::map<std::string, std::size_t>> ready_pods;
  snapshot::FullNodeSigns full_node_signs;
  snapshot::ControlPlaneSigns control_plane_signs;

  Refusals refusals;
};

}  // namespace stowage::input
