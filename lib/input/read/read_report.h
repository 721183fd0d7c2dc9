// ReadReport: what reading a cluster has shown besides its objects. missingInput() judges it. Value
// type.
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

// Only files can lack objects without saying so.
enum class Origin : std::uint8_t { kFiles, kApiServer, kScheduler };

// Resources that the API server does not list.
struct Refusals {
  std::string own_namespace;
  std::vector<std::string> everywhere = {};
  std::vector<std::string> elsewhere = {};  // than in `own_namespace`
  // Forbidden resources that matter only if a pod uses them, as "plural.group". True: they were
  // listed in `own_namespace`.
  std::map<std::string, bool> if_used = {};
};

struct ReadReport {
  std::size_t objects = 0;                     // taken
  std::map<std::string, std::size_t> ignored;  // by kind: scheduling does not read them

  std::size_t bad = 0;                // objects that cannot be decoded
  std::vector<std::string> problems;  // of the first of them: file, line, name and reason
  std::set<std::string> nodes_of_bad_pods;
  // The first problem that may concern any node: of a budget, or of a pod whose node is unknown.
  std::string grave_problem;

  std::map<std::string, std::string> misspelt;  // kinds, and what they were taken for
  std::size_t without_kind = 0;                 // named objects that were left out
  std::string first_without_kind;               // file and line

  // Why files of a folder were not read to their end.
  std::vector<std::string> broken_files;  // they hold pods, nodes or budgets
  std::vector<std::string> foreign_files;
  std::vector<ListRead> lists;
  bool insights_archive = false;

  // By namespace and "kind/name": the ready pods that a controller or a budget counts.
  std::map<std::string, std::map<std::string, std::size_t>> ready_pods;
  snapshot::FullNodeSigns full_node_signs;

  Refusals refusals;
};

}  // namespace stowage::input
