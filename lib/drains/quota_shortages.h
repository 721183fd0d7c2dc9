// QuotaShortages finds controllers that fail to create pods, as they do when a ResourceQuota is
// used up. A refused pod leaves no object behind, so this is how surge pods learn that another pod
// needs their quota. A webhook can cause the same picture, so no shortage holds up surges for long.
// Not thread safe.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "drains/vocabulary.h"

namespace stowage::drains {

class QuotaShortages {
 public:
  struct Shortage {
    std::string controller;  // For example "StatefulSet shop/db".
    base::WallTime since;
    bool lacks_surge_pod = false;
  };

  // Only `namespaces` are examined. `ignored` has the UIDs of ReplicaSets whose missing pod does
  // not matter, and `surging` those of the other ReplicaSets that have a released pod.
  void observe(const MoveRules& rules, const std::set<Symbol>& namespaces,
               const std::set<Symbol>& ignored, const std::set<Symbol>& surging);

  // Returns a shortage for which surge pods should give way and wait, or null. The surge pods of
  // drains give way for a shorter time, and not to each other.
  [[nodiscard]] const Shortage* recentIn(const Symbol& ns, bool for_drain) const;
  [[nodiscard]] bool anyIn(const Symbol& ns) const { return shortages_.contains(ns); }

 private:
  // The keys are the namespace, and the UID of the controller.
  std::map<Symbol, std::map<Symbol, Shortage>> shortages_;
  base::WallTime now_{};
};

}  // namespace stowage::drains
