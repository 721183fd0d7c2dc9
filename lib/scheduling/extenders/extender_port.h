// The interface to HTTP extenders, which are user-provided services that take part in filtering,
// scoring, preemption and binding. An adapter in cmd implements ExtenderCaller. The other types are
// plain values. Source of the semantics: kube-scheduler extender.go and schedule_one.go
// (findNodesThatPassExtenders, prioritizeNodes), framework/preemption/preemption.go
// (callExtenders), v1.36.3.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "base/symbols.h"
#include "kubeapi/pod.h"
#include "scheduling/ports.h"

namespace stowage::scheduling {

// One entry of the configuration's `extenders`, as far as decisions need it.
struct ExtenderSpec {
  std::string name;  // its urlPrefix
  bool filters = false;
  bool prioritizes = false;
  bool preempts = false;
  bool binds = false;
  // The extender handles pods with a request or limit for one of these, or all pods if it is empty.
  std::vector<Symbol> managed_resources;
};

// The pods that a preemption would evict from a node.
struct ExtenderVictims {
  Symbol node;
  std::vector<kubeapi::PodPtr> pods;
  std::int64_t violations = 0;  // The number of PodDisruptionBudget violations.
};

// One question about one pod; the extenders are asked in the order of the configuration.
struct ExtenderQuestion {
  PodRef pod;
  std::uint64_t number = 0;            // returned with the answer
  std::vector<std::size_t> extenders;  // The extenders to call, by index in the configuration.
  // The nodes that pass our own filters, not empty. The extenders filter them one after the other,
  // then score those that are left; the scores are added up.
  std::vector<Symbol> nodes;
  bool score = true;  // False if the caller needs no scores.
  // If this is not empty, the extenders' preemptVerb is called instead, and `nodes` is empty.
  std::vector<ExtenderVictims> candidates;
};

struct ExtenderAnswer {
  PodRef pod;
  std::uint64_t number = 0;
  std::string error;  // If set, the attempt fails with this message, and the lists below are empty.

  struct Allowed {
    Symbol node;
    // The sum over the extenders of score x weight x 10, saturated. Scores are asked for when two
    // nodes or more are left; failed calls count nothing.
    std::int64_t score = 0;
  };
  std::vector<Allowed> allowed;  // The nodes of the question that passed all extenders.

  struct Rejected {
    Symbol node;
    std::string reason;  // Empty if the extender omitted the node without giving a reason.
    // Preemption cannot make the node feasible. This is also set for silently omitted nodes.
    bool unresolvable = false;
  };
  std::vector<Rejected> rejected;  // the rest of the nodes asked about

  struct Victims {
    Symbol node;
    std::vector<Symbol> pods;  // by uid, not empty
    std::int64_t violations = 0;
  };
  std::vector<Victims> candidates;  // The preemption candidates that the extenders accepted.
};

// Asks extenders. Never blocks; the ExtenderAnswer comes back as input of the scheduler, exactly
// one for every question taken, also when calls time out.
class ExtenderCaller {
 public:
  virtual ~ExtenderCaller() = default;
  // Takes the question or returns false when another one is under way.
  virtual bool ask(const ExtenderQuestion& question) = 0;
};

}  // namespace stowage::scheduling
